---
- name: Validate the inventory and the variables
  kuberevive.cluster.preflight:
    allow: "{{ kuberevive_allow }}"
  run_once: true

- name: Inspect the nodes and report problems
  ansible.builtin.import_tasks: inspect.yml
  vars:
    survey_show: diagnosis

- name: Save the facts and the logs
  ansible.builtin.import_tasks: logs.yml
  when: kuberevive_save_evidence | kuberevive.cluster.typed('bool') or survey_diagnosis.evidence | length > 0

- name: Delete the test pods
  ansible.builtin.import_tasks: canary_end.yml

- name: Write certificates.json
  ansible.builtin.import_tasks: calendar.yml

- name: Fail if the cluster is not healthy
  ansible.builtin.fail:
    msg: "{{ survey_diagnosis.ending }}"
  when: survey_diagnosis.ending | length > 0
  run_once: true
