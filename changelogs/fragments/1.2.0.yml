---
release_summary: >-
  A cluster is healthy only if its pods start, reach each other and resolve names. Kuberevive finds and repairs faults of the pod network,
  of add-ons and of scheduling, and runs your own checks. It is tested with Cilium, flannel's VXLAN, a CSI driver, and Debian 13 with uutils.
  After the upgrade, make a new backup, because those of 1.1.0 lack some settings. A diagnosis may now end with exit code 2 on a cluster that
  1.1.0 called healthy, if a function fails or no pod can be asked. Replacing pods other than those of kube-proxy and CoreDNS after a new CA
  or new keys needs the new consent ``addon.replace_pods``.
