---
- name: Delete the test pods
  kuberevive.cluster.pod_canary:
    state: absent
  when: survey_judgement.has_canaries
  run_once: true
