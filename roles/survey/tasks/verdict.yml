---
- name: Inspect the nodes whose facts are outdated
  kuberevive.cluster.node_info:
    all_hosts: true
    max_age: "{{ [survey_max_age | float, 60] | max }}"
    control_plane: true
    next_boot: "{{ survey_next_boot | default(false) }}"
  run_once: true

- name: Evaluate the results, and report them
  ansible.builtin.import_tasks: evaluate.yml
  vars:
    survey_show: end

- name: Save the facts and the logs if no cause was found
  ansible.builtin.import_tasks: logs.yml
  when: survey_diagnosis.evidence | length > 0
