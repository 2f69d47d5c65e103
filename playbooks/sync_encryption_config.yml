---
# Generated from plugins/plugin_utils/_repair/phases.py: change it there, then `make generated`.
# Repairs encryption at rest: finds the configuration that decrypts the records in etcd, and installs it where it is missing.
- name: Diagnose every node and plan the repairs
  ansible.builtin.import_playbook: kuberevive.cluster.plan

- name: "Repair encryption at rest, one API server at a time"
  hosts: "{{ groups['kr_apiserver_encryption'] | default([]) }}"
  gather_facts: false
  tags: [encryption]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.apiserver
        tasks_from: encryption
        rolespec_validate: false

- name: "Repair API servers, one at a time"
  hosts: "{{ groups['kr_apiserver'] | default([]) }}"
  gather_facts: false
  tags: [apiserver]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.apiserver
        rolespec_validate: false

- name: Verify and report
  ansible.builtin.import_playbook: kuberevive.cluster.verify
