---
says: >-
  A Secret and a ConfigMap in etcd cannot be decoded, so no list of them works. Ever smaller ranges lead to both keys. With consent they
  are saved and deleted.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: apiserver.record_undecodable}
settle: 30
allow: [etcd.key_delete]
finds:
  apiserver.record_undecodable: [m1]
follows: ['apiserver.*', 'controllers.*', 'node.*', 'addon.*']
evidence:
  apiserver.record_undecodable: the key /registry/secrets/default/torn cannot be read
steps:
  etcd_key_delete: [m1]
also:
  controller_backoff_reset: [m1]
prove:
  - at: m1
    sh: |
      k="kubectl --kubeconfig $ADMIN"
      $k get secrets -A
      [ "$($k -n default get configmaps -o name | grep -c order-)" = 9 ]
      [ "$(ls /var/lib/kuberevive/*/etcd-record-*.json | wc -l)" = 2 ]
