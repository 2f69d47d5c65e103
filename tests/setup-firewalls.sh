#!/usr/bin/env bash
# Unpacks firewalld of three Debian releases, and ufw, for tests/scenarios/test_firewalls.py. Needs root.
# Nothing of them is installed or started on this machine. Safe to run again.
set -euo pipefail
root=${KUBEREVIVE_FIREWALLS:-/opt/kuberevive-firewalls}
[ ! -e "$root/complete" ] || exit 0

echo "setup-firewalls: unpacking into $root"
libraries=(dbus-daemon python3-dbus python3-gi)
dpkg -s "${libraries[@]}" >/dev/null 2>&1 || apt-get install -y -qq --no-install-recommends "${libraries[@]}"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# shellcheck disable=SC2016 # a field of apt
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Release: bookworm' | sed -n 1p)

# unpack RELEASE PACKAGE…: unpack the release's packages, and what they need of this machine's release.
unpack() {
  local release=$1 here=$work/$1 package
  shift
  mkdir -p "$here/lists/partial" "$root/$release"
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $release main" >"$here/sources.list"
  local apt=(apt-get -qq -o "Dir::Etc::sourcelist=$here/sources.list" -o Dir::Etc::sourceparts=- -o "Dir::Cache=$here"
    -o "Dir::State::lists=$here/lists" -o Dir::State::status=/dev/null -o Acquire::Languages=none)
  "${apt[@]}" update
  (cd "$here" && "${apt[@]}" download firewalld python3-firewall "$@" &&
    apt-get -qq download python3-nftables python3-jsonschema python3-attr python3-pyrsistent ipset libipset13)
  for package in "$here"/*.deb; do dpkg -x "$package" "$root/$release"; done
  [ ! -d "$root/$release/lib" ] || cp -a "$root/$release/lib/." "$root/$release/usr/lib"
}

unpack bullseye python3-slip python3-slip-dbus python3-decorator python3-six
unpack bookworm ufw
unpack trixie
# This library is older than Python 3.10.
sed -i 's/collections\.Callable/collections.abc.Callable/; s/^import collections$/&.abc/' \
  "$root/bullseye/usr/lib/python3/dist-packages/slip/dbus/polkit.py"
touch "$root/complete"
