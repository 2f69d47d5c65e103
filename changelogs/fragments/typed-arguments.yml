---
bugfixes:
  - rbac - a malformed ``--service-cluster-ip-range`` on one API server no longer keeps ``kubeadm_config`` from being planned.
