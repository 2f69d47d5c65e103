---
runtime: docker
components:
  - kubernetes-1.23.6
  - libc-2.36
  - etcd-3.5.21
  - coredns-1.8.4
  - xtables-1.8.9
  - pause-1
  - web-1
node: [kubeadm, kubectl, kubelet, etcdctl, etcdutl]
apt: [docker.io]
extra_images:
  web: registry.k8s.io/kuberevive/web:1
