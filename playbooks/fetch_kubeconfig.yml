---
# Copies an administrator's kubeconfig to this machine: -e kuberevive_kubeconfig=~/.kube/production
- name: Read the inventory # Ansible only knows its variables, which may name the groups, from the second play on
  hosts: all
  gather_facts: false
  tags: [always]
  tasks: []

- name: Fetch the kubeconfig
  hosts: "{{ query('kuberevive.cluster.hosts', 'masters') }}"
  gather_facts: false
  tasks:
    - name: Copy it from a control plane node
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: kubeconfig
        rolespec_validate: false
