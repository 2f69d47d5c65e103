---
runtime: docker
components:
  - kubernetes-1.20.1
  - libc-2.36
  - etcd-3.4.23
  - coredns-1.7.0
  - xtables-1.8.9
  - pause-1
  - web-1
node: [kubeadm, kubectl, kubelet, etcdctl]
apt: [docker.io]
extra_images:
  web: registry.k8s.io/kuberevive/web:1
