---
- name: Converge
  hosts: masters:workers
  gather_facts: false
  vars:
    kuberevive_allow: [repair.apply=ip_forward]
  roles:
    - kuberevive.cluster.host
