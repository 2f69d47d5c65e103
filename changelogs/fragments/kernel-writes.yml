---
minor_changes:
  - >-
    **kube-proxy on nodes that are containers.** If all nodes refuse a conntrack setting (``nf_conntrack_max: permission denied``), the run offers to
    set ``conntrack.maxPerCore`` or that timeout to zero in its ConfigMap. If the pods have lost ``privileged`` or ``hostNetwork``, it names that instead.
bugfixes:
  - "**A refused write below /proc/sys or /sys** is no longer blamed on a disk or on the mode of a file, whichever program reports it."
  - "**Flannel** is only offered a network that contains the node's range and has the right address family."
