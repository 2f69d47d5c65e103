---
- name: Validate the request
  kuberevive.cluster.shutdown:
    do: check
    within: "{{ kuberevive_shutdown_within }}"
    back_on: "{{ kuberevive_shutdown_back_on }}"
  run_once: true
  register: shutdown_request
