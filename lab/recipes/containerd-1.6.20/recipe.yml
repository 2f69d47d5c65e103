---
kind: debian
debian: [containerd]
binaries:
  containerd: usr/bin/containerd
  containerd-shim-runc-v2: usr/bin/containerd-shim-runc-v2
  ctr: usr/bin/ctr
