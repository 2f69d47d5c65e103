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
  kuberevive.cluster.evidence:
    directory: "{{ lookup('kuberevive.cluster.place', 'kuberevive_report_dir') }}"
    hosts: "{{ (survey_diagnosis.keep_logs_of + ansible_play_batch[:1]) | intersect(ansible_play_batch) }}"
    pack: true
  when: kuberevive_save_evidence | kuberevive.cluster.typed('bool') or survey_diagnosis.evidence | length > 0
  run_once: true
  changed_when: false # like the reports, it changes nothing in the cluster

- name: Delete the test pods
  ansible.builtin.import_tasks: canary_end.yml

- name: Write certificates.json
  ansible.builtin.import_tasks: calendar.yml

- name: Fail if the cluster is not healthy
  ansible.builtin.fail:
    msg: "{{ survey_diagnosis.ending }}"
  when: survey_diagnosis.ending | length > 0
  run_once: true
