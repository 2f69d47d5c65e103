#!/bin/sh
# Makes uutils and sudo-rs the system's own programs, as in Ubuntu 26.04.
set -eu
for program in /usr/lib/cargo/bin/coreutils/*; do
    /usr/bin/coreutils ln -sf coreutils "/usr/bin/${program##*/}"
done
ln -sf sudo-rs /usr/bin/sudo
# Debian's containerd looks in /usr/lib/cni, where no network plugin installs itself.
printf '\n[plugins."io.containerd.grpc.v1.cri".cni]\n  bin_dir = "/opt/cni/bin"\n' >>/etc/containerd/config.toml
# This setting would change the kernel that the node shares with its host.
rm -f /usr/lib/sysctl.d/10-coredump-debian.conf
systemctl enable shared-mounts.service
