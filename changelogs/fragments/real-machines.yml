---
minor_changes:
  - host - a wrong clock is set, together with the hardware clock, with the consent ``host.clock_set`` and if another node or a time server confirms
    the controller's time.
  - nodes - a node whose unrelated pods keep losing their sandbox, or being killed, is not healthy (``node.pods_killed``).
  - runtime - if the kubelet and containerd have different cgroup drivers, the one that differs from the other nodes is corrected, with the consent
    ``runtime.cgroup_driver``.
bugfixes:
  - addons - the warning with which calico-node ends is named as its error, and a rejected login is not blamed on its image.
  - edits - an edit with which a component has since started a pod is no longer shown as a suspect, or offered for a revert.
  - host - a right clock is no longer blamed because half of the nodes have a wrong one. A wrong clock explains a node that is not Ready, and the
    failures of etcd and the control plane.
  - runtime - ``SystemdCgroup = false`` beside a kubelet with the driver systemd is found on real machines, and is critical.
