says: >-
  A healthy cluster with keepalived, without kube-proxy, with a firewall that is open for the cluster, and with a worker that is drained and
  off on purpose gives no finding, not even with canary pods.
profile: current
topology: 2+1
breaks:
  - {fault: network.without_kube_proxy}
  - {fault: host.virtual_ip}
  - {fault: host.firewall_for_cluster}
  - {fault: node.drained}
"off": [w1]
settle: 65 # then its lease is old
settings: {kuberevive_expected_down: [w1]}
canary: diagnosis
