---
- name: Inspect the nodes
  ansible.builtin.include_role:
    name: kuberevive.cluster.survey
    tasks_from: layer
    rolespec_validate: false
  vars:
    survey_phases: [controllers]

# Only a running API server shows whether it accepts a controller; after repairs it may still be starting.
- name: Wait for the API server and the node leases
  kuberevive.cluster.settle:
    seconds: 150
    leaders: false
    stuck_on: "{{ survey_judgement.stuck_on }}"
  when:
    - not ansible_check_mode
    - survey_judgement.awaits_api
  register: controllers_settled

- name: Inspect the nodes again
  ansible.builtin.include_role:
    name: kuberevive.cluster.survey
    tasks_from: layer
    rolespec_validate: false
  vars:
    survey_phases: [controllers]
    survey_max_age: 0
  when: controllers_settled is not skipped

- name: Run the due repairs
  ansible.builtin.include_role:
    name: kuberevive.cluster.survey
    tasks_from: steps
    rolespec_validate: false
