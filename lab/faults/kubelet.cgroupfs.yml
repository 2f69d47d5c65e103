---
says: |
  The kubelet's configuration has lost its line for the cgroup driver, so that it uses cgroupfs, and containerd systemd. Needs a virtual machine.
nodes: [w1]
steps:
  - sh: |
      grep -q 'SystemdCgroup = true' /etc/containerd/config.toml
      sed -i '/^cgroupDriver:/d' /var/lib/kubelet/config.yaml
      systemctl restart kubelet
