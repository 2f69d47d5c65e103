says: |
  After a power cut, the CNI configuration is empty. The node is not Ready.
nodes: [w1]
steps:
  - sh: |
      truncate -s 0 /etc/cni/net.d/*.conflist
      systemctl try-restart containerd kubelet
