---
- name: Converge
  hosts: masters:workers
  gather_facts: false
  vars:
    kuberevive_shutdown_within: 180s
  roles:
    - kuberevive.cluster.shutdown
