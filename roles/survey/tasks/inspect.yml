---
- name: Inspect every node
  kuberevive.cluster.node_info:
    max_age: "{{ survey_inspect_age | default(0) }}"
    control_plane: true
    next_boot: "{{ survey_next_boot | default(false) }}"

- name: Evaluate the results
  ansible.builtin.import_tasks: evaluate.yml
