---
- name: Validate the inventory and the variables
  ansible.builtin.import_role:
    name: kuberevive.cluster.survey
    tasks_from: inventory
    rolespec_validate: false

- name: Inspect the nodes and report what would not come back
  ansible.builtin.import_role:
    name: kuberevive.cluster.survey
    tasks_from: look
    rolespec_validate: false
  vars:
    survey_show: diagnosis
    survey_next_boot: true

# A failure becomes a warning of the shutdown. No rescue could do that: after run_once, it only saves one host.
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
  register: shutdown_backup
  failed_when: false

- name: Note what speaks against the shutdown
  ansible.builtin.set_fact:
    shutdown_concerns:
      - "{{ survey_diagnosis.ending }}"
      - "{{ '' if shutdown_backup.changed and not shutdown_backup.backup.proof.problems | default([]) else shutdown_backup.msg }}"
  run_once: true
