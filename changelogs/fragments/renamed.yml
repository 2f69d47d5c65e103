---
breaking_changes:
  - >-
    The finding ``kubelet.serving_csr_strange`` is now ``kubelet.serving_csr_unexpected``.
  - >-
    The finding ``kubelet.restart_needed`` is removed; the plan adds ``kubelet_start`` after a repair that stops the
    kubelet.
  - >-
    The findings ``host.port_blocked`` and ``host.kubelet_port_blocked`` are now ``network.blocked`` and
    ``network.kubelet_blocked``, and the consent ``host.port_blocked`` is ``network.open_ports``.
  - >-
    The key ``side_by_side`` in jobs.yml is now ``parallel``.
  - >-
    The module ``etcd_peer`` is removed; use ``etcd_member_replace``, ``etcd_learner_promote`` or ``etcd_stale_remove``.
  - >-
    The options ``do`` and ``part`` of repair modules are removed; one call runs the whole repair.
  - >-
    The command ``lab birth-objects`` is now ``lab default-objects``.
  - >-
    The alerts ``…Ending``, ``KubereviveNobodyLeads``, ``KubereviveNotWatched``, ``…RbacObjectsFell``, ``…Gone`` and
    ``…CutOff`` are now ``…Expiring``, ``KubereviveControllerNoLeader``, ``KubereviveTargetMissing``,
    ``…RbacObjectsDecreased``, ``…Missing`` and ``…Isolated``.
