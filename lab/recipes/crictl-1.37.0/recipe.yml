---
kind: go
packages:
  crictl: sigs.k8s.io/cri-tools/cmd/crictl
