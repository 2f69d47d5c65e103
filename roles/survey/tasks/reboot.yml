---
- name: Validate the inventory and the variables
  kuberevive.cluster.preflight:
    allow: "{{ kuberevive_allow }}"
  run_once: true

- name: Inspect the nodes and report what would not come back
  ansible.builtin.import_tasks: inspect.yml
  vars:
    survey_show: diagnosis
    survey_next_boot: true

- name: Fail if something would not come back
  ansible.builtin.fail:
    msg: "{{ survey_diagnosis.ending }}"
  when: survey_diagnosis.ending | length > 0
  run_once: true
