---
- name: Validate the inventory and the variables
  kuberevive.cluster.preflight:
    allow: "{{ kuberevive_allow }}"
  run_once: true

- name: Inspect the nodes and report problems
  ansible.builtin.import_tasks: look.yml
  vars:
    survey_show: diagnosis

- name: Delete the canary pods
  ansible.builtin.import_tasks: canary_end.yml

- name: Write certificates.json
  ansible.builtin.import_tasks: calendar.yml

- name: Fail if the cluster is not healthy
  ansible.builtin.fail:
    msg: "{{ survey_judgement.ending }}"
  when: survey_judgement.ending | length > 0
  run_once: true
