---
# Generated from plugins/plugin_utils/_repair/phases.py: change it there, then `make generated`.
# Repairs probes that fail although the API server is healthy, for example because anonymous requests are disabled.
- name: Diagnose every node and plan the repairs
  ansible.builtin.import_playbook: kuberevive.cluster.plan

- name: "Repair API servers, one at a time"
  hosts: "{{ groups['kr_apiserver'] | default([]) }}"
  gather_facts: false
  tags: [apiserver]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.apiserver
        rolespec_validate: false

- name: "Repair schedulers and controller managers"
  hosts: "{{ groups['kr_controllers'] | default([]) }}"
  gather_facts: false
  tags: [controllers]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.controllers
        rolespec_validate: false

- name: Verify and report
  ansible.builtin.import_playbook: kuberevive.cluster.verify
