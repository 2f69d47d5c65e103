---
- name: List the runs that changed the node
  kuberevive.cluster.run_info:
    show: nothing

- name: Print the runs of all nodes
  kuberevive.cluster.run_info:
    show: all
  run_once: true
