---
- name: Prepare
  ansible.builtin.import_playbook: ../default/break.yml
  vars:
    faults: {etcd.alarm_left: m1}
    expected: [etcd.no_space@m1]
