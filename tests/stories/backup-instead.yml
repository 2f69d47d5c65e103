says: >-
  The only etcd member does not start, and its files could be salvaged. The operator chooses the backup instead, with the command that the
  prompt offers: the cluster returns to the time of the backup.
like: one-master
profile: v1.31
topology: 1+1
playbook: restore-etcd
settings: {kuberevive_etcd_restore: true}
backup: []
breaks:
  - {fault: node.labelled}
  - {fault: etcd.snapshot_file_missing}
allow: ["backup.restore={backup}"]
shows: ["restored [^ ]*kuberevive-[0-9a-f]{12}-"]
prove:
  - {at: m1, sh: "nodes=$(kubectl get nodes -l example.test/rack=7 -o name) && [ -z \"$nodes\" ]"} # set after the backup
