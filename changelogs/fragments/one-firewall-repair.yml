---
minor_changes:
  - firewalls - ``firewall_allow`` also opens the ports of ``network.open_ports``, which allows what it did. A node that needs both consents
    gets one question, and ``kuberevive rollback -e kuberevive_undo=firewall_allow`` closes those ports again.
removed_features:
  - firewall_open - the module is removed. Call ``firewall_allow`` with the same ``allow`` list. Earlier runs of ``firewall_open`` are still
    listed, and their rules stay.
