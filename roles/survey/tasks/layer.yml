---
- name: Inspect the node again
  kuberevive.cluster.node_info:
    max_age: "{{ survey_max_age }}"
    control_plane: true

- name: Find out which encryption key decrypts which record in etcd
  ansible.builtin.include_tasks: proof.yml
  when: "'apiserver_encryption' in survey_phases"
  vars:
    survey_proof_age: "{{ survey_max_age }}"
    survey_proof_waits: true

- name: Evaluate the results
  kuberevive.cluster.judge:
    phases: "{{ survey_phases }}"
  run_once: true
  register: survey_judgement
