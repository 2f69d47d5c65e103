---
- name: Prepare
  ansible.builtin.import_playbook: ../default/break.yml
  vars:
    faults: {host.ip_forward_off: w1}
    expected: [host.ip_forward_off@w1]
