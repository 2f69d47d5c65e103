says: >-
  Somebody deleted the binding of the administrators, and super-admin.conf had been put away: every kubectl is forbidden everything, so
  only etcd's keys tell what is missing. A certificate of system:masters that lives in memory only brings it back.
profile: current
topology: 1+1
breaks:
  - {fault: pki.super_admin_put_away}
  - {fault: rbac.admin_binding_deleted}
finds:
  rbac.kubeadm_object_missing: [m1]
steps:
  rbac_objects: [m1]
playbook: recreate-rbac
prove:
  - {at: m1, sh: "! find /tmp/*kuberevive* /run/*.key /run/kuberevive* /dev/shm/kuberevive* -type f ! -name run_lock.lock 2>/dev/null | grep ."}
