---
- name: Validate the inventory and the variables
  kuberevive.cluster.preflight:
    allow: "{{ kuberevive_allow }}"
  run_once: true

- name: Check the public keys and the location
  kuberevive.cluster.backup:
    do: check
    location: "{{ lookup('kuberevive.cluster.place', 'kuberevive_backup') }}"
    endpoint: "{{ kuberevive_backup_endpoint }}"
    recipients: "{{ lookup('kuberevive.cluster.place', 'kuberevive_backup_recipients') }}"
  run_once: true

- name: Inspect every node
  kuberevive.cluster.node_info:
    control_plane: true

- name: Make the backup
  kuberevive.cluster.backup:
    location: "{{ lookup('kuberevive.cluster.place', 'kuberevive_backup') }}"
    endpoint: "{{ kuberevive_backup_endpoint }}"
    recipients: "{{ lookup('kuberevive.cluster.place', 'kuberevive_backup_recipients') }}"
    images: "{{ kuberevive_backup_images }}"
    keep_days: "{{ kuberevive_backup_keep_days }}"
    keep_weeks: "{{ kuberevive_backup_keep_weeks }}"
    report_dir: "{{ lookup('kuberevive.cluster.place', 'kuberevive_report_dir') }}"
  run_once: true
