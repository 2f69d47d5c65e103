#!/bin/sh
# Installs what the lab needs from Debian on this machine; with --tests, also the programs that unit tests use;
# with --vm, also QEMU.
# Safe to run again.
set -eu

packages="podman runc containernetworking-plugins mmdebstrap xfsprogs e2fsprogs haproxy iproute2 iptables ipset
    openssh-client util-linux kmod gcc libc6-dev conntrack keepalived nftables openssl curl python3-venv"
for option; do
    case $option in
    --tests)
        packages="$packages age etcd-server etcd-client dash busybox shellcheck prometheus systemd"
        packages="$packages chromium fonts-dejavu-core netplan.io nut-server nut-client postgresql-15"
        ;;
    --vm) packages="$packages qemu-system-x86" ;;
    *) echo "setup-host: the options are --tests and --vm, not $option" >&2 && exit 1 ;;
    esac
done

if [ "$(id -u)" -ne 0 ]; then
    echo "setup-host: the lab makes containers, mounts and loop devices: run it as root" >&2
    exit 1
fi
if ! grep -qs '^VERSION_CODENAME=bookworm$' /etc/os-release; then
    echo "setup-host: this was made for Debian 12 (bookworm); install by hand: $packages" >&2
    exit 1
fi

missing=""
for package in $packages; do
    dpkg-query -W -f '${Status}' "$package" 2>/dev/null | grep -q ' installed$' || missing="$missing $package"
done
if [ -n "$missing" ]; then
    echo "setup-host: installing$missing"
    apt-get update -qq
    # The packages' own daemons are not wanted on this machine, only their programs. RUNLEVEL is for invoke-rc.d
    # alone: on a machine with systemd only a policy keeps them from being started. Where an administrator has
    # one, it is left as it is.
    policy=/usr/sbin/policy-rc.d
    if [ ! -e "$policy" ]; then
        trap 'rm -f "$policy"' EXIT
        trap 'exit 1' HUP INT TERM # dash runs no trap on EXIT when a signal ends it
        printf '#!/bin/sh\nexit 101\n' >"$policy"
        chmod 755 "$policy"
    fi
    # shellcheck disable=SC2086 # a list of words on purpose
    RUNLEVEL=1 DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $missing >/dev/null
fi
