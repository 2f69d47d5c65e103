---
# Restores etcd from the snapshot that kuberevive_etcd_snapshot names, a path on a control plane node; without one, a lost quorum from
# the best source. Needs consent: all later changes are lost.
- name: Restore the snapshot, and repair everything else
  ansible.builtin.import_playbook: kuberevive.cluster.recover_power_loss
  vars:
    kuberevive_etcd_restore: true
