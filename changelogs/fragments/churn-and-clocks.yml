---
bugfixes:
  - edits - an edit with which a component has since started a pod is no longer shown as a suspect, or offered for a revert.
  - host - a clock by which the certificates are not valid explains the failures of etcd and the control plane.
minor_changes:
  - nodes - a node whose unrelated pods keep losing their sandbox, or being killed, is not healthy (``node.pods_killed``).
  - runtime - ``runtime_cgroup`` also repairs control plane nodes, a kubelet with the wrong driver, and a configuration of containerd that is
    missing or imports the setting.
  - host - ``clock_set`` also accepts a time server as the witness of the controller's clock.
