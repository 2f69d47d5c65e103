---
minor_changes:
  - >-
    A run that has made a repair no longer waits for back-offs of the control plane. It restarts the kubelet of a control plane node whose static pod
    would wait long for its next start, and a scheduler that has not reached its API server yet. These restarts are listed among the repairs.
  - After a boot, CoreDNS no longer loses half a minute if it has started before kube-proxy. This needs ``conntrack`` on the node.
