---
- name: Converge
  hosts: masters
  serial: 1
  gather_facts: false
  vars:
    kuberevive_allow: [addon.missing]
  roles:
    - kuberevive.cluster.controllers
