---
- name: Validate the variables
  kuberevive.cluster.preflight:
    variables_only: true
  run_once: true
- name: Inspect the node
  kuberevive.cluster.node_info:
    control_plane: true

- name: Collect the evidence
  ansible.builtin.import_tasks: logs.yml

- name: Fail if there is no archive
  ansible.builtin.assert:
    that: survey_archive.path | length > 0
    fail_msg: "{{ survey_archive.msg }}"
    quiet: true
  run_once: true
