---
- name: Validate the variables
  kuberevive.cluster.preflight:
    variables_only: true
  run_once: true
- name: Inspect the node
  kuberevive.cluster.node_info:
    control_plane: true

- name: Copy the logs of the node
  kuberevive.cluster.evidence:
    directory: "{{ lookup('kuberevive.cluster.place', 'kuberevive_report_dir') }}"

- name: Write the archive of logs
  kuberevive.cluster.evidence:
    directory: "{{ lookup('kuberevive.cluster.place', 'kuberevive_report_dir') }}"
    pack: true
  run_once: true
  changed_when: false # like the reports, it changes nothing in the cluster
  register: survey_archive

- name: Fail if there is no archive
  ansible.builtin.assert:
    that: survey_archive.path | length > 0
    fail_msg: "{{ survey_archive.msg }}"
    quiet: true
  run_once: true
