---
- name: Inspect the node after the failed step
  kuberevive.cluster.node_info:
    max_age: "{{ survey_max_age }}"
    control_plane: true

- name: Find the repairs of its cause
  kuberevive.cluster.judge:
    phases: "{{ survey_phases + ['causes'] }}"
  run_once: true
  register: survey_diagnosis

- name: Run these repairs
  ansible.builtin.import_tasks: steps.yml
