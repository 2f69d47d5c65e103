---
- name: Converge
  hosts: masters
  gather_facts: false
  roles:
    - kuberevive.cluster.pki
