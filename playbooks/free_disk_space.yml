---
# Generated from plugins/plugin_utils/_repair/phases.py: change it there, then `make generated`.
# Repairs the machines themselves: full disks, swap, disabled services and damaged units, and with consent clocks, kernel settings, firewalls
# and lost addresses.
- name: Diagnose every node and plan the repairs
  ansible.builtin.import_playbook: kuberevive.cluster.plan

- name: "Free disk space, disable swap, start services"
  hosts: "{{ groups['kr_host'] | default([]) }}"
  gather_facts: false
  tags: [host]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.host
        rolespec_validate: false

# Controllers stay in CrashLoopBackOff, and kubelets keep DiskPressure, for minutes after the disk has room again.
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
