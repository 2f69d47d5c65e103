---
# Reads the newest backup to its end, and repeats its test restore (docs/backup.md). -e kuberevive_backup_key=FILE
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

- name: Verify a backup
  hosts: "{{ query('kuberevive.cluster.hosts') }}"
  gather_facts: false
  tasks:
    - name: Read it, and repeat its trial
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: backup_verify
        rolespec_validate: false
