---
- name: Inspect the node again
  kuberevive.cluster.node_info:
    max_age: "{{ survey_max_age }}"
    control_plane: true

- name: Evaluate the results
  kuberevive.cluster.judge:
    phases: "{{ survey_phases }}"
  run_once: true
  register: survey_diagnosis
