---
kind: go
packages:
  cilium-agent: github.com/cilium/cilium/daemon
  cilium-operator: github.com/cilium/cilium/operator
  cilium-cni: github.com/cilium/cilium/plugins/cilium-cni
tags: [ipam_provider_operator]
images:
  cilium: [cilium-agent, cilium-operator]
sources:
  var/lib/cilium/bpf: github.com/cilium/cilium/bpf
tree_in: [cilium]
