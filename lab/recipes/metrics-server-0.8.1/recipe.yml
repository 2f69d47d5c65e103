---
kind: go
packages:
  metrics-server: sigs.k8s.io/metrics-server/cmd/metrics-server
images:
  metrics-server: [metrics-server]
