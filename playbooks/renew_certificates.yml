---
# Generated from plugins/plugin_utils/_repair/phases.py: change it there, then `make generated`.
# Renews certificates that have expired or expire soon, restarts what does not reload them, and approves serving CSRs of kubelets.
- name: Diagnose every node and plan the repairs
  ansible.builtin.import_playbook: kuberevive.cluster.plan
  vars:
    survey_leaves_calendar: true # for the metrics of kuberevive-run
    survey_is_renewal: true # an application that was down before does not fail the run

# With a valid certificate, an empty member could start, or be filled by a surviving one.
- name: "Keep etcd members and pods without their data from starting"
  hosts: "{{ groups['kr_etcd_hold'] | default([]) if 'kr_pki' in groups else [] }}"
  gather_facts: false
  tags: [etcd]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.etcd
        tasks_from: hold
        rolespec_validate: false

- name: "Renew control plane certificates"
  hosts: "{{ groups['kr_pki'] | default([]) }}"
  gather_facts: false
  tags: [pki]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.pki
        rolespec_validate: false

- name: "Renew kubelet certificates"
  hosts: "{{ groups['kr_kubelet'] | default([]) }}"
  gather_facts: false
  tags: [kubelet]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.kubelet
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

- name: "Repair schedulers and controller managers"
  hosts: "{{ groups['kr_controllers'] | default([]) }}"
  gather_facts: false
  tags: [controllers]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.controllers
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
  vars:
    survey_leaves_calendar: true # for the metrics of kuberevive-run
    survey_is_renewal: true # an application that was down before does not fail the run
