---
- name: Report the result
  ansible.builtin.import_tasks: verdict.yml

- name: Name the runs whose saved files would be removed
  kuberevive.cluster.run_end:
    healthy: "{{ survey_diagnosis.state == 'healthy' }}"
  when: "'backup.remove' in kuberevive_allow | string"
  run_once: true
