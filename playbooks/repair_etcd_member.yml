---
# Generated from plugins/plugin_utils/_repair/phases.py: change it there, then `make generated`.
# Repairs lost, removed or stuck etcd members, one at a time, after verifying the quorum.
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

- name: "Repair etcd members, one at a time"
  hosts: "{{ groups['kr_etcd'] | default([]) }}"
  serial: 1
  gather_facts: false
  tags: [etcd]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.etcd
        rolespec_validate: false

- name: "Add the etcd members that a restore has left behind"
  hosts: "{{ groups['kr_etcd_again'] | default([]) }}"
  serial: 1
  gather_facts: false
  tags: [etcd]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.etcd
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
