says: /etc/kubernetes/pki of the only control plane node is gone, with all CAs and keys. There is no backup, and the node was rebooted.
nodes: [m1]
steps:
  - sh: rm -r /etc/kubernetes/pki && sync
  - power: reboot
