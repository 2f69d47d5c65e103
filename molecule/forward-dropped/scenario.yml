says: Every node is Ready, but the pods of a worker reach no Service. Only a canary pod shows it; the policy of iptables is not changed.
profile: current
topology: 1+1
breaks:
  - {fault: host.forward_dropped}
canary: diagnosis
finds:
  node.pod_network_broken: [w1]
prove:
  - {at: w1, sh: "iptables -S FORWARD | grep -q -- '-P FORWARD DROP'"}
everyday: false # only in make test-all: every repair ends with canary pods
