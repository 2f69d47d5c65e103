---
- name: Inspect the nodes and run the due repairs
  ansible.builtin.include_role:
    name: kuberevive.cluster.survey
    tasks_from: repair
    rolespec_validate: false
  vars:
    survey_phases: [upgrade]
