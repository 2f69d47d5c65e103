says: A Deployment and a claim are destroyed in the only etcd database. The loss is named, and their pod and their volume are not deleted.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: etcd.pages_lost}
settle: 30
allow: [etcd.quorum_restore=m1]
finds:
  etcd.member_data_lost: [m1]
follows: ["etcd.*", "apiserver.*", "controllers.*", "node.*"]
steps:
  etcd_hold: [m1]
  etcd_quorum_restore: [m1]
also:
  kubelet_start: [m1]
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  kubelet_relist: [m1, w1]
shows: ["Deployment default/doomed", "policy Retain"]
prove:
  - {at: m1, sh: "! kubectl -n default get deployment doomed && kubectl -n default get pods -l app=doomed | grep -q Running"}
  - {at: m1, sh: "kubectl get pv kept | grep -q Retain"}
