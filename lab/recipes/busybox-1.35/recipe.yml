---
kind: debian
debian: [busybox-static]
links:
  bin/sh: busybox
tree_in: [coredns]
