---
# Restores a cluster that has lost all its control plane machines, from a backup onto blank ones (docs/backup.md).
# -e kuberevive_backup_key=FILE. Needs consent: all changes since the backup are lost.
- name: Rebuild the machines, restore etcd, and repair everything else
  ansible.builtin.import_playbook: kuberevive.cluster.recover_power_loss
  vars:
    kuberevive_backup_needed: true
