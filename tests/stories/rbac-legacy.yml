says: >-
  Kubernetes 1.20: the controller-manager's roles are gone and it was restarted, so that nobody leads while all pods are Running; and
  the binding of the administrators is gone. One API server that is restarted brings everything back; kubeadm-config, gone as well,
  is reconstructed from the running control plane.
profile: legacy
breaks:
  - {fault: rbac.kubeadm_config_deleted}
  - {fault: rbac.controller_manager_role_deleted}
  - {fault: rbac.admin_binding_deleted}
settle: 75 # then everybody has seen that nobody leads
playbook: recover-power-loss
finds:
  rbac.bootstrap_object_missing: [one]
  rbac.kubeadm_config_missing: [m1]
follows: [controllers.lease_stale, controllers.crash_loop_backoff, controllers.down]
steps:
  rbac_bootstrap: [one]
  kubeadm_config: [m1]
also:
  controller_backoff_reset: [m1, m2, m3]
# Not traceless: the ClusterStatus that kubeadm creates again has only m1.
