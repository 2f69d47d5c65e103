---
- name: Prepare
  ansible.builtin.import_playbook: ../default/break.yml
  vars:
    faults: {addon.proxy_deleted: m1}
    expected: [addon.missing@m1]
