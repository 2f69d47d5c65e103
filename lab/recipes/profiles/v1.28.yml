---
runtime: containerd
layers: [containerd-1]
components:
  - kubernetes-1.28.15
  - etcd-3.5.21
  - containerd-1.6.20
  - coredns-1.8.4
  - xtables-1.8.9
  - pause-1
  - web-1
node: [kubeadm, kubectl, kubelet, containerd, containerd-shim-runc-v2, ctr, etcdctl, etcdutl]
apt: []
extra_images:
  web: registry.k8s.io/kuberevive/web:1
