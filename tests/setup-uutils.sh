#!/usr/bin/env bash
# Unpacks Debian 13's uutils for the unit tests (builders/shells.py); Debian 12's are too old. Needs root.
# This machine keeps its own coreutils and apt sources. Safe to run again.
set -euo pipefail
root=/opt/kuberevive-uutils # not in a home directory: some tests run a shell as another user
[ ! -x "$root/programs/env" ] || exit 0

echo "setup-uutils: installing into $root"
umask 022
rm -rf "$root"
mapfile -t proxy < <(apt-config dump | sed -nE 's/^Acquire::https?::Proxy /--aptopt=&/Ip')
mmdebstrap --quiet --variant=extract --include=rust-coreutils,patchelf "${proxy[@]}" trixie "$root"
# Both programs need Debian 13's C library. With --force-rpath, the path also applies to the libraries of libraries.
loader=$(echo "$root"/usr/lib/*-linux-gnu/ld-linux*)
libraries=${loader%/*}
"$loader" --library-path "$libraries" "$root/usr/bin/patchelf" \
  --set-interpreter "$loader" --force-rpath --set-rpath "$libraries" "$root/usr/bin/coreutils"
# Last, and with uutils: the link only exists if they work.
"$root/usr/bin/coreutils" ln -s usr/lib/cargo/bin/coreutils "$root/programs"
