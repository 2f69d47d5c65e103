---
says: |
  containerd got its default configuration, which has the cgroup driver cgroupfs, and the machine was rebooted. Its kubelet has the
  driver systemd. Needs a virtual machine.
nodes: [w1]
steps:
  - sh: |
      [ "$(stat -f -c %T /sys/fs/cgroup)" = cgroup2fs ] || { echo "$1 has no cgroup v2: use lab up --vm $1" >&2; exit 1; }
      sed -i 's/SystemdCgroup = true/SystemdCgroup = false/' /etc/containerd/config.toml
      sync
  - power: cut
  - power: "on"
  - sh: timeout 500 sh -c 'until pidof web; do sleep 3; done'
