says: The package of runc was removed from a worker, which was then rebooted. containerd answers, the node is Ready, and no pod starts.
nodes: [w1]
steps:
  - sh: mv "$(command -v runc)" /root/runc && sync
  - power: reboot
