says: All of /etc/kubernetes was deleted on a control plane node while the cluster ran. The data of etcd is intact.
nodes: [m1]
steps:
  - sh: rm -r /etc/kubernetes/* && pidof kubelet >/run/kubelet-before
