---
- name: Prepare
  ansible.builtin.import_playbook: ../default/break.yml
  vars:
    faults: {kubelet.client_cert_empty: w1}
    expected: [kubelet.client_cert_empty@w1]
