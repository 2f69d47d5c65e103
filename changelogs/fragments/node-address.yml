---
minor_changes:
  - >-
    **A node that reports the wrong address is repaired.** If logs fail because other machines have the Node's address too, or because it belongs to a
    NAT, VPN or bridge interface, ``host.setting_wrong`` names the address and its interface. With ``config.correct``, the kubelet gets ``--node-ip``;
    the change only stays if the node then serves logs.
bugfixes:
  - >-
    **A cluster was called healthy although** ``kubectl logs`` **failed** with an error such as 404. Such an error now fails the
    health test, unless the node serves the log of another pod. A node for which a health test was due and has no result is listed as not proven.
