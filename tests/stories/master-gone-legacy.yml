says: >-
  One of three control plane nodes will never come back. With consent, it is removed from etcd, from the flags of an API server that uses
  all members, from the Node objects, and from the ClusterStatus of kubeadm 1.20.
profile: legacy
breaks:
  - {fault: apiserver.all_etcd_servers}
"off": [m3]
settle: 60 # then its lease is old
allow: [host.gone=m3, node.gone=m3]
finds:
  host.unreachable: [m3]
  etcd.member_stale_entry: [m1]
  apiserver.etcd_server_gone: [m1]
  node.gone: [m1]
follows: ["controllers.*", "node.*", etcd.member_unreachable]
steps:
  etcd_stale_remove: [m1]
  apiserver_etcd_servers: [m1]
  node_delete: [one]
also:
  kubelet_backoff_reset: [m1, m2]
  controller_backoff_reset: [m1, m2]
prove:
  - {at: m1, sh: "grep -z -e '--etcd-servers=.*11:2379,.*12:2379$' /proc/$(pgrep -nx kube-apiserver)/cmdline"}
  - at: m1
    sh: |
      status=$(kubectl -n kube-system get configmap kubeadm-config -o jsonpath={.data.ClusterStatus})
      echo "$status" | grep m2: && ! echo "$status" | grep m3:
ends: partly
