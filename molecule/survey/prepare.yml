---
- name: Prepare
  ansible.builtin.import_playbook: ../default/break.yml
  vars:
    faults: {host.service_disabled: w1}
    expected: [host.service_disabled@w1]
