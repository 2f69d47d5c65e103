---
# Collects logs and facts of all nodes in one archive, to explain a failure later. Changes no node. Secrets are removed.
- name: Read the inventory # Ansible only knows its variables, which may name the groups, from the second play on
  hosts: all
  gather_facts: false
  tags: [always]
  tasks: []

- name: Collect the evidence
  hosts: "{{ query('kuberevive.cluster.hosts') }}"
  gather_facts: false
  tasks:
    - name: Copy logs and facts
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: evidence
        rolespec_validate: false
