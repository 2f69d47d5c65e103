says: >-
  The roles, bindings and ConfigMaps of kubeadm are recreated, the run is undone, and they are recreated again.
profile: current
topology: 1+0
breaks:
  - {fault: rbac.kubeadm_objects_deleted}
  - {fault: rbac.kubeadm_config_deleted}
settle: 0 # nothing notices it
playbook: recreate-rbac
allow: [rbac.join_access]
finds:
  rbac.kubeadm_object_missing: [m1]
  rbac.kubeadm_config_missing: [m1]
steps:
  rbac_objects: [m1]
  kubeadm_config: [m1]
everyday: false # only in make test-all: unit tests undo the changes of objects in three shells
