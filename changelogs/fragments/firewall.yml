---
bugfixes:
  - "Network: an exception of ``packet_path`` skips only the blamed rule, which moves into a chain ``KUBEREVIVE-…``, so later rules stay in force."
  - "Network: ``packet_path`` and the commands for ufw and firewalld open only the needed port of a node for pods, instead of all ports."
  - "Network: a rule that a comment marks as deliberate, or that CrowdSec or SSHGuard manages, is named and not changed."
  - "Network: ``firewall_open`` does not open etcd for workers, lists the rules that it skips, and keeps those that close a port on purpose."
  - "Network: an undo puts a firewall rule back beside its neighbours, tries every change, and fails with what is NOT taken back."
