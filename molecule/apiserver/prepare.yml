---
- name: Prepare
  ansible.builtin.import_playbook: ../default/break.yml
  vars:
    faults: {apiserver.manifest_shadowed: m1}
    expected: [kubelet.manifest_shadowed@m1]
