---
- name: Prepare
  ansible.builtin.import_playbook: ../default/break.yml
  vars:
    faults: {runtime.stopped: w1}
    expected: [runtime.down@w1]
