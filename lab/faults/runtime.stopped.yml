says: An administrator has stopped the container runtime for a maintenance, and has not started it again.
nodes: [w1]
steps:
  - sh: |
      for unit in docker.socket docker.service containerd.service; do
          ! systemctl -q is-active "$unit" || systemctl stop "$unit"
      done
