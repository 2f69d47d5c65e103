---
- name: List the backups
  kuberevive.cluster.backup:
    do: list
    location: "{{ kuberevive_backup }}"
    endpoint: "{{ kuberevive_backup_endpoint }}"
  run_once: true
