---
- name: Prepare
  ansible.builtin.import_playbook: break.yml
  vars:
    faults: {host.service_disabled: w1, pki.admin_conf_missing: m1, kubelet.client_cert_empty: w1}
    expected: [host.service_disabled@w1, pki.admin_conf_missing@m1, kubelet.client_cert_empty@w1]
