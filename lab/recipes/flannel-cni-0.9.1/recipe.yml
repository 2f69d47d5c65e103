---
# The program that the runtime calls for each pod. Up to this version it came with the reference plugins.
kind: go
packages:
  flannel: github.com/containernetworking/plugins/plugins/meta/flannel
