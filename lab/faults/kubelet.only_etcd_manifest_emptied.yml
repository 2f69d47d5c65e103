says: After a power loss, the manifest of etcd of the only control plane node is empty.
nodes: [m1]
steps:
  - power: "off"
  - sh: |
      cp -a /etc/kubernetes/manifests /root/manifests
      truncate -s 0 /etc/kubernetes/manifests/etcd.yaml
  - power: "on"
