---
# Makes an encrypted backup of etcd and of the files of each host, and proves it (docs/backup.md).
# -e kuberevive_backup_recipients=PUBLIC-KEY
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

- name: Back up the cluster
  hosts: "{{ query('kuberevive.cluster.hosts') }}"
  gather_facts: false
  tasks:
    - name: Make and prove the backup
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: backup
        rolespec_validate: false
