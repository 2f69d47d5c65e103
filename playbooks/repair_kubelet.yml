---
# Repairs kubelets that do not run: credentials, configuration, start. Also restores static pod manifests and missing images.
- name: Diagnose every node and plan the repairs
  ansible.builtin.import_playbook: kuberevive.cluster.plan

- name: "Keep etcd members without data from starting"
  hosts: "{{ groups['kr_etcd_hold'] | default([]) }}"
  gather_facts: false
  tags: [etcd]
  tasks:
    - name: Keep etcd and its API server from starting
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

- name: "Approve serving certificates of kubelets"
  hosts: "{{ groups['kr_kubelet_serving'] | default([]) }}"
  gather_facts: false
  tags: [kubelet]
  tasks:
    - name: Approve the node's own request
      ansible.builtin.import_role:
        name: kuberevive.cluster.kubelet
        tasks_from: serving

- name: Verify and report
  ansible.builtin.import_playbook: kuberevive.cluster.verify
