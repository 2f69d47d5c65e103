---
- name: Validate the request
  kuberevive.cluster.shutdown:
    do: check
    within: "{{ kuberevive_shutdown_within }}"
    back_on: "{{ kuberevive_shutdown_back_on }}"
    storage_namespaces: "{{ kuberevive_storage_namespaces }}"
  run_once: true
  register: shutdown_request
