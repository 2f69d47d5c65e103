---
# Lists the runs that changed the nodes, with the size of their backups. Changes nothing.
- name: Read the inventory # Ansible only knows its variables, which may name the groups, from the second play on
  hosts: all
  gather_facts: false
  tags: [always]
  tasks: []

- name: List the runs
  hosts: "{{ query('kuberevive.cluster.hosts') }}"
  gather_facts: false
  tasks:
    - name: List the runs that changed the node
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: runs
