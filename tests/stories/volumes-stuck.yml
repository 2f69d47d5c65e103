says: >-
  After a power cut, the storage has forgotten the attachment of the database's volume, and the kubelet cannot release another volume, whose
  record is empty. An agent has the stored token of a lost key.
profile: v1.31
layout: shop
topology: 1+1
breaks:
  - {fault: kubelet.volume_record_empty}
  - {fault: node.attachment_stale}
  - {fault: pki.stored_token_stale}
settle: 70 # a volume only counts as stuck after a minute
allow: [node.volume_stuck, pki.stored_token_rejected]
finds:
  kubelet.volume_stuck: [w1]
  node.attachment_stale: [w1]
  pki.stored_token_rejected: [m1]
follows: ["workload.*", node.daemon_pod_down]
steps:
  volume_release: [w1]
  volume_attach: [w1]
  stored_token: [m1]
prove:
  - {at: m1, sh: kubectl --kubeconfig $ADMIN -n shop wait pod/queue-0 --for condition=Ready --timeout 10s}
