---
# Lists the runs that changed the nodes, with the size of their backups. Changes nothing.
- name: Check the inventory
  hosts: "{{ 'localhost' if ansible_limit is not defined else 'all' }}" # --limit removes localhost
  connection: local
  gather_facts: false
  tags: [always]
  tasks:
    - name: Validate the inventory and the variables
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: inventory
        rolespec_validate: false

- name: List the runs
  hosts: "{{ query('kuberevive.cluster.hosts') }}"
  gather_facts: false
  tasks:
    - name: List the runs that changed the node
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: runs
        rolespec_validate: false
