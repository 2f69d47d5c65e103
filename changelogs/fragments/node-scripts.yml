---
security_fixes:
  - repairs - the errors of other tools in a failed or refused step are redacted.
bugfixes:
  - encryption - a record that is rewritten directly in etcd keeps its lease.
  - addons - an IPv6 server in the kubeconfig of kube-proxy is tried, and replaced whole.
  - kubelet - a repair also restarts a kubelet that has reached systemd's start limit.
