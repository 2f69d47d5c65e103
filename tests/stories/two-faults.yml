---
says: >-
  A worker's pods ask a wrong DNS address, and a rule behind it drops their questions. The corrected address does not help alone, so the
  rule is found and changed in the same trial.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: network.two_faults}
settle: 40
allow: [config.connection, network.open_path, network.pod_resolver_outdated]
finds:
  kubelet.cluster_dns_wrong: [w1]
follows: [node.pod_network_broken]
steps:
  connection_setting: [w1]
also:
  packet_path: [w1] # a preview does not see behind the wrong address
  pod_resolver: [w1]
shows: ['that alone has not helped; also trying on w1: let the cluster']
prove:
  - {at: w1, sh: "grep -qF 10.96.0.10 /var/lib/kubelet/config.yaml"}
