---
# The nearest to Ubuntu 26.04: Debian 13 with uutils, sudo-rs and OpenSSL 3.5, and with noexec on /tmp and /var.
release: trixie
runtime: containerd
layers: [containerd-1, modern]
components:
  - kubernetes-1.31.4
  - libc-2.36
  - etcd-3.5.21
  - crictl-1.37.0
  - coredns-1.8.4
  - xtables-1.8.9
  - pause-1
  - web-1
node: [kubeadm, kubectl, kubelet, crictl, etcdctl, etcdutl]
apt: [containerd, rust-coreutils, sudo-rs, nftables]
extra_images:
  web: registry.k8s.io/kuberevive/web:1
