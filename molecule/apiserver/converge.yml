---
- name: Converge
  hosts: masters
  serial: 1
  gather_facts: false
  roles:
    - kuberevive.cluster.apiserver
