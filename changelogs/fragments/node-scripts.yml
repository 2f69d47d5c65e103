---
security_fixes:
  - repairs - The errors of other tools in a failed or refused step are redacted.
  - rbac - The manifests from which ``kubeadm-config`` is reconstructed leave the node encrypted. That needs ``openssl``.
bugfixes:
  - encryption - A record that is rewritten directly in etcd keeps its lease.
  - addons - An IPv6 server in the kubeconfig of kube-proxy is replaced whole.
  - kubelet - A repair also restarts a kubelet that has reached systemd's start limit.
