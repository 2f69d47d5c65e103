---
- name: Converge
  hosts: masters:workers
  gather_facts: false
  vars:
    kuberevive_report_dir: "{{ molecule_ephemeral_directory }}/survey"
  roles:
    - kuberevive.cluster.survey
