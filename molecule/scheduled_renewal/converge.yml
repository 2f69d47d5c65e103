---
- name: Converge
  hosts: control
  gather_facts: false
  roles:
    - kuberevive.cluster.scheduled_renewal
