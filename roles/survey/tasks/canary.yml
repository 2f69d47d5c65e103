---
- name: Inspect every node
  kuberevive.cluster.node_info:
    control_plane: true

- name: Write, read and delete test objects through each API server
  kuberevive.cluster.settle:
    seconds: 5
    canary: true

- name: Run a test pod on each node
  kuberevive.cluster.pod_canary:
    state: "{{ survey_canary_state | default('tested') }}"
    garbage: "{{ inventory_hostname == ansible_play_batch | first }}"
