---
- name: Prepare
  ansible.builtin.import_playbook: ../default/break.yml
  vars:
    faults: {pki.certs_near_expiry: m1}
    expected: [pki.cert_near_expiry@m1]
