---
- name: Validate the inventory and the variables
  kuberevive.cluster.preflight:
    allow: "{{ kuberevive_allow }}"
  run_once: true

- name: Inspect the certificates of every node
  kuberevive.cluster.node_info:
    sections: [pki, kubelet]
    control_plane: true

- name: Report the certificates
  kuberevive.cluster.expiry_calendar:
    report_dir: "{{ lookup('kuberevive.cluster.place', 'kuberevive_report_dir') }}"
  run_once: true
  register: survey_calendar

- name: Fail if a certificate is not valid
  ansible.builtin.fail:
    msg: "{{ survey_calendar.ending }}"
  when: survey_calendar.ending | length > 0
  run_once: true
