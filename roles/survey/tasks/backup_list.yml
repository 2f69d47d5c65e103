---
- name: Validate the inventory and the variables
  kuberevive.cluster.preflight:
    variables_only: true
  run_once: true

- name: List the backups
  kuberevive.cluster.backup:
    do: list
    location: "{{ lookup('kuberevive.cluster.place', 'kuberevive_backup') }}"
    endpoint: "{{ kuberevive_backup_endpoint }}"
  run_once: true
