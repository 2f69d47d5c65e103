---
# Undoes a renewal of certificates, and the repairs that kuberevive_undo names, one node at a time (docs/undo.md).
# -e kuberevive_run=ID, as runs.yml lists it. --check only lists the changes.
- name: Check the inventory
  hosts: "{{ 'localhost' if ansible_limit is not defined else 'all' }}" # --limit removes localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Validate the inventory and the variables
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: inventory
        rolespec_validate: false

- name: List what can be undone
  hosts: "{{ query('kuberevive.cluster.hosts') }}"
  gather_facts: false
  tasks:
    - name: Read the journals and saved files of the run
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: undo_plan
        rolespec_validate: false

- name: Undo the run, one node at a time
  hosts: "{{ groups['kr_undo'] | default([]) }}"
  serial: 1
  gather_facts: false
  tasks:
    - name: Undo what the run changed
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: undo
        rolespec_validate: false

- name: Verify and report
  ansible.builtin.import_playbook: kuberevive.cluster.verify
