---
# Copies an administrator's kubeconfig to this machine: -e kuberevive_kubeconfig=~/.kube/production
- name: Fetch the kubeconfig
  hosts: "{{ query('kuberevive.cluster.hosts', 'masters') }}"
  gather_facts: false
  tasks:
    - name: Copy it from a control plane node
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: kubeconfig
