---
# Lists the backups in kuberevive_backup. Needs no key, and connects to no node.
- name: Read the inventory # Ansible only knows its variables, which may name the groups, from the second play on
  hosts: all
  gather_facts: false
  tags: [always]
  tasks: []

- name: List the backups
  hosts: "{{ query('kuberevive.cluster.hosts') or groups['all'] or 'localhost' }}" # the inventory may say where they are
  gather_facts: false
  tasks:
    - name: Read their receipts
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: backup_list
        rolespec_validate: false
