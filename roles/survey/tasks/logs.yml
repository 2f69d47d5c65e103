---
- name: Copy the logs of the node
  kuberevive.cluster.evidence:
    directory: "{{ lookup('kuberevive.cluster.place', 'kuberevive_report_dir') }}"

- name: Write the archive of logs
  kuberevive.cluster.evidence:
    directory: "{{ lookup('kuberevive.cluster.place', 'kuberevive_report_dir') }}"
    pack: true
  run_once: true
  changed_when: false # like the reports, it changes nothing in the cluster
  register: survey_archive
