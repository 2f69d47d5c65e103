says: After a power loss, the manifests of kube-apiserver and kube-scheduler of the only control plane node are empty.
nodes: [m1]
steps:
  - power: "off"
  - sh: |
      cd /etc/kubernetes/manifests
      cp -a . /root/manifests
      truncate -s 0 kube-apiserver.yaml kube-scheduler.yaml
  - power: "on"
