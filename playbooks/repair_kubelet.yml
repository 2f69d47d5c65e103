---
# Generated from plugins/plugin_utils/_repair/phases.py: change it there, then `make generated`.
# Repairs kubelets that do not run: credentials, configuration, start. Also restores static pod manifests and missing images.
- name: Diagnose every node and plan the repairs
  ansible.builtin.import_playbook: kuberevive.cluster.plan

# Before anything is started, because a surviving member that starts again could fill an empty one and form a quorum with it.
- name: "Keep etcd members and pods without their data from starting"
  hosts: "{{ groups['kr_etcd_hold'] | default([]) }}"
  gather_facts: false
  tags: [etcd]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.etcd
        tasks_from: hold
        rolespec_validate: false

- name: "Repair and start kubelets"
  hosts: "{{ groups['kr_kubelet'] | default([]) }}"
  gather_facts: false
  tags: [kubelet]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.kubelet
        rolespec_validate: false

- name: "Approve serving certificates of kubelets"
  hosts: "{{ groups['kr_kubelet_serving'] | default([]) }}"
  gather_facts: false
  tags: [kubelet]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.kubelet
        tasks_from: serving
        rolespec_validate: false

- name: Verify and report
  ansible.builtin.import_playbook: kuberevive.cluster.verify
