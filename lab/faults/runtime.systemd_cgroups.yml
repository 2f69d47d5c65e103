---
says: |
  Following a guide, somebody has given containerd the cgroup driver systemd, in a file that its configuration imports. The kubelet has
  cgroupfs, like those of all other nodes. After a reboot, no container starts.
nodes: [m1]
steps:
  - sh: |
      mkdir -p /etc/containerd/site
      runc='plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc'
      cp /etc/containerd/config.toml /etc/containerd/site/cri.toml
      printf '[%s]\n  runtime_type = "io.containerd.runc.v2"\n[%s.options]\n  SystemdCgroup = true\n' "$runc" "$runc" >>/etc/containerd/site/cri.toml
      printf 'version = 2\nimports = ["/etc/containerd/site/*.toml"]\n' >/etc/containerd/config.toml
  - power: reboot
