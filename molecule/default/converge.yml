---
- name: Converge
  hosts: masters:workers
  gather_facts: false
  vars:
    kuberevive_allow: [pki.admin_conf_missing]
  roles:
    - kuberevive.cluster.host
    - kuberevive.cluster.runtime
    - kuberevive.cluster.pki
    - kuberevive.cluster.kubelet
    - kuberevive.cluster.etcd
    - kuberevive.cluster.apiserver
    - kuberevive.cluster.rbac
    - kuberevive.cluster.controllers
