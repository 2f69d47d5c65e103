---
- name: Converge
  hosts: masters
  gather_facts: false
  vars:
    kuberevive_allow: [rbac.join_access]
  roles:
    - kuberevive.cluster.rbac
