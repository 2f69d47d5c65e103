---
# The DaemonSet of kube-proxy was deleted.
scenario:
  name: controllers
