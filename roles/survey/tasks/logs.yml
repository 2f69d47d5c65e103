---
- name: Save the facts and the logs
  kuberevive.cluster.evidence:
    directory: "{{ lookup('kuberevive.cluster.place', 'kuberevive_report_dir') }}"
    hosts: "{{ survey_logs_of | default(survey_diagnosis.keep_logs_of + ansible_play_batch[:1]) | intersect(ansible_play_batch) }}"
    pack: true
  run_once: true
  changed_when: false # like the reports, it changes nothing in the cluster
