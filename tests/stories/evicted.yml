---
says: >-
  A log has put the only worker under DiskPressure, and deleted images hide that the disk was full. The log is named and, with
  consent, emptied; nothing beside it is deleted, and the worker takes pods again at once.
profile: v1.31
topology: 1+1
breaks:
  - {fault: host.log_overgrown}
  - {fault: host.history_beside_log}
allow: [host.delete_files]
finds:
  host.disk_full: [w1]
evidence:
  host.disk_full: /var/log/fluentd.log
follows: [node.takes_no_pods]
steps:
  disk_space: [w1]
  kubelet_relist: [w1]
prove:
  - {at: w1, sh: sha256sum --quiet -c /root/history-beside-log}
  - {at: w1, sh: "[ -f /var/log/fluentd.log ] && [ ! -s /var/log/fluentd.log ]"}
  - at: m1
    sh: '[ -z "$(kubectl --kubeconfig /etc/kubernetes/admin.conf get node w1 -o jsonpath={.spec.taints})" ]'
