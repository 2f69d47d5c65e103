---
runtime: containerd
components:
  - kubernetes-1.33.4
  - libc-2.36
  - etcd-3.5.21
  - containerd-2.3.7
  - coredns-1.14.2
  - xtables-1.8.9
  - pause-2
  - web-1
node: [kubeadm, kubectl, kubelet, containerd, containerd-shim-runc-v2, ctr, etcdctl, etcdutl]
apt: []
extra_images:
  web: registry.k8s.io/kuberevive/web:1
