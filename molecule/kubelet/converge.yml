---
- name: Converge
  hosts: masters:workers
  gather_facts: false
  roles:
    - kuberevive.cluster.kubelet
