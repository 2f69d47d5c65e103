---
# First part of every repair: inspects all nodes, reports the problems and the planned steps, creates the groups kr_<phase>. Changes nothing.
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

- name: Diagnose every node and plan the repairs
  hosts: "{{ query('kuberevive.cluster.hosts') }}"
  gather_facts: false
  tags: [always]
  tasks:
    - name: Inspect the nodes and plan the repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        rolespec_validate: false
