---
# Lists the backups in kuberevive_backup. Needs no key, and connects to no node.
- name: List the backups
  hosts: "{{ groups['all'][:1] or 'localhost' }}" # the inventory may say where they are
  gather_facts: false
  tasks:
    - name: Read their receipts
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: backup_list
        rolespec_validate: false
