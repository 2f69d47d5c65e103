---
kind: debian
# What kube-proxy calls in the modes ipvs and nftables, beside xtables. ipset reads the protocols from netbase.
debian:
  - ipset
  - kmod
  - libbsd0
  - libedit2
  - libgmp10
  - libipset13
  - libjansson4
  - libkmod2
  - liblzma5
  - libmd0
  - libnftables1
  - libssl3
  - libtinfo6
  - libzstd1
  - netbase
  - nftables
binaries:
  ipset: usr/sbin/ipset
  libipset.so.13: usr/lib/x86_64-linux-gnu/libipset.so.13
tree_in: [kube-proxy]
