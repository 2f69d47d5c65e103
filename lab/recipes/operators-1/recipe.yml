---
# CloudNativePG, local-path-provisioner and MetalLB; go.mod has their versions. They share one module, so that the
# libraries of Kubernetes are compiled once.
kind: go
packages:
  manager: github.com/cloudnative-pg/cloudnative-pg/cmd/manager
  local-path-provisioner: github.com/rancher/local-path-provisioner
  controller: go.universe.tf/metallb/controller
  speaker: go.universe.tf/metallb/speaker
images:
  manager: [manager]
  local-path-provisioner: [local-path-provisioner]
  controller: [controller]
  speaker: [speaker]
sources:
  manifests/cloudnative-pg.yaml: github.com/cloudnative-pg/cloudnative-pg/releases/cnpg-1.31.0.yaml
  manifests/local-path.yaml: github.com/rancher/local-path-provisioner/deploy/local-path-storage.yaml
  manifests/metallb.yaml: go.universe.tf/metallb/config/manifests/metallb-native.yaml
links: # where CloudNativePG looks for its own program
  manager: usr/local/bin/manager
  operator/manager_amd64: ../usr/local/bin/manager
tree_in: [manager]
