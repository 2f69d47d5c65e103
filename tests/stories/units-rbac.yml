says: >-
  The control plane is run by systemd, so no probe ends an API server and nothing heals by itself: every ClusterRole the cluster was
  born with is gone, and the controller managers, restarted, may not even ask whether the API server lives.
profile: current
control_plane: units
topology: 1+1
breaks:
  - {fault: rbac.controller_manager_role_deleted}
  - {fault: rbac.bootstrap_roles_deleted}
settle: 75 # then everybody has seen that nobody leads
playbook: recreate-rbac
finds:
  rbac.bootstrap_object_missing: [one]
follows: ["apiserver.*", "controllers.*", "node.*", kubelet.down]
steps:
  rbac_bootstrap: [one]
