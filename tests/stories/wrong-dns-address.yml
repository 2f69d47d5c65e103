---
says: >-
  The kubelets give pods a DNS address that nobody has. It is set back with consent, and the pods that keep it are named
  and replaced.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: kubelet.cluster_dns_wrong}
settle: 40
allow: [config.connection, network.pod_resolver_outdated]
finds:
  kubelet.cluster_dns_wrong: [m1, w1]
evidence:
  kubelet.cluster_dns_wrong: "/var/lib/kubelet/config.yaml:"
follows: [node.pod_network_broken]
steps:
  connection_setting: [m1, w1]
also:
  pod_resolver: [m1, w1]
shows: ['until\s+they\s+are\s+replaced:\s+shop/', 'evicted: \w+ shop/']
prove:
  - at: w1
    sh: |
      address=$(hostname -i)
      ! grep -s "${address%.*}\.53$" /var/lib/kubelet/config.yaml /proc/[0-9]*/root/etc/resolv.conf | grep .
