---
- name: Find out which encryption key decrypts which record in etcd
  kuberevive.cluster.encryption_proof:
    max_age: "{{ survey_proof_age }}"
    wait: "{{ survey_proof_waits | default(false) }}"
  run_once: true
