like: pki-moved-to-new
says: >-
  After a move to new keys, a second question lists the pods of applications. A database is replaced one pod after the other. A storage
  driver, a pod with an emptyDir in kube-system and a pod whose disruption budget allows no eviction stay.
profile: v1.31
breaks:
  - {fault: addon.api_clients}
  - {fault: pki.made_anew}
  - {fault: pki.old_keys_deleted}
asks:
  addon.replace_pods:
    - 'replace: StatefulSet clients/db \(db-., db-.\)'
    - 'replace: ReplicaSet clients/guarded'
    - 'restart yourself: DaemonSet clients/driver .*storage driver'
    - 'restart yourself: ReplicaSet kube-system/cache.*emptyDir'
shows: ["evicted: DaemonSet kube-system/kube-proxy", "evicted: ReplicaSet kube-system/coredns"]
leaves:
  addon.change_unfinished: [m1] # the guarded pod
prove:
  - at: m1 # exactly these pods are still the same
    sh: |
      kept=$(kubectl get pods -A -l client -o custom-columns=:metadata.labels.client,:metadata.uid | grep -Ff /root/api-clients)
      [ "$(echo "$kept" | cut -d' ' -f1 | sort | xargs)" = "cache driver guarded" ]
  - at: m1 # db-1 was only stopped after the new db-0 had started
    sh: |
      kubectl -n clients get events --sort-by .metadata.resourceVersion -o custom-columns=:reason,:involvedObject.name |
        grep -E '^(Killing|Started) +db-' | xargs | grep 'Killing db-0 Started db-0 Killing db-1 Started db-1$'
undo: false # pki-moved-to-new tries that
