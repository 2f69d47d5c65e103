---
# Generated from plugins/plugin_utils/_repair/phases.py: change it there, then `make generated`.
# Recreates deleted default roles and bindings. Symptom: all pods are Running, but nothing is scheduled or updated. Also repairs admission
# webhooks, controllers, CoreDNS, kube-proxy, Node objects and the network plugin.
- name: Diagnose every node and plan the repairs
  ansible.builtin.import_playbook: kuberevive.cluster.plan

- name: "Recreate default roles and bindings"
  hosts: "{{ groups['kr_rbac'] | default([]) }}"
  gather_facts: false
  tags: [rbac]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.rbac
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
