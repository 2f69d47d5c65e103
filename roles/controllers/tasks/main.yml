---
- name: Inspect the nodes
  ansible.builtin.include_role:
    name: kuberevive.cluster.survey
    tasks_from: layer
    rolespec_validate: false
  vars:
    survey_phases: [controllers]

# Kubelets that were put off come before the controllers, whose restart needs their heartbeats.
- name: Wait for an API server, which shows whether a kubelet would keep its pods
  kuberevive.cluster.judge:
    phases: [put_off]
    wait: 360 # a static pod stays in CrashLoopBackOff for up to five minutes
  run_once: true
  when:
    - not ansible_check_mode
    - survey_diagnosis.has_put_off
  register: controllers_awaited

- name: Run the repairs of kubelets that were put off
  ansible.builtin.include_role:
    name: kuberevive.cluster.survey
    tasks_from: repair
    rolespec_validate: false
  vars:
    survey_phases: [put_off]
    survey_max_age: 0
  when: controllers_awaited is not skipped

- name: Inspect the nodes after these repairs
  ansible.builtin.include_role:
    name: kuberevive.cluster.survey
    tasks_from: layer
    rolespec_validate: false
  vars:
    survey_phases: [controllers]
  when: controllers_awaited is not skipped

# Only a running API server shows whether it accepts a controller; after repairs it may still be starting.
- name: Wait for the API server and the node leases
  kuberevive.cluster.settle:
    seconds: 150
    leaders: false
    stuck_on: "{{ survey_diagnosis.stuck_on }}"
  when:
    - not ansible_check_mode
    - survey_diagnosis.awaits_api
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
