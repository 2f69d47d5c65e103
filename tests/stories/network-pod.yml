says: A worker has lost the CNI configuration that a DaemonSet had written. With consent, its pod is replaced, on that node only.
profile: current
topology: 1+1
breaks:
  - {fault: network.plugin_in_pods}
  - {fault: kubelet.network_config_empty}
settle: 25 # then the kubelet has reported it
allow: [network.delete_pod]
canary: repair
finds:
  kubelet.network_config_missing: [w1]
follows: [node.not_ready, kubelet.pods_stuck]
steps:
  network_pod: [w1]
prove:
  - {at: w1, sh: "cmp /usr/lib/lab.conflist /etc/cni/net.d/10-kindnet.conflist"}
  - {at: m1, sh: "[ $(kubectl -n network get events --field-selector reason=SuccessfulCreate -o name | wc -l) = 3 ]"}
