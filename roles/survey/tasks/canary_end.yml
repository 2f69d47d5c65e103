---
- name: Delete the test pods
  kuberevive.cluster.pod_canary:
    state: absent
  when: survey_diagnosis.has_canaries
  run_once: true
