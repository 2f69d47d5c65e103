says: |
  The units kube-lb and kube-proxy of a worker were stopped. Its kubelet reaches no API server. (Only with the layout kubeasz.)
nodes: [w1]
steps:
  - sh: systemctl stop kube-lb kube-proxy
