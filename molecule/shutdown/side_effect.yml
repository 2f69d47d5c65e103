---
- name: Switch the cluster on again
  hosts: localhost
  gather_facts: false
  tasks:
    - name: See that each node is off
      ansible.builtin.command: "{{ lab | quote }} power --name {{ lab_name }} {{ item }}"
      loop: "{{ groups['all'] }}"
      register: power
      until: power.stdout == 'off'
      retries: 10
      delay: 2
      changed_when: false

    - name: Start the nodes
      ansible.builtin.command: "{{ lab | quote }} start --name {{ lab_name }}"
      changed_when: true

- name: Wait for the cluster
  ansible.builtin.import_playbook: kuberevive.cluster.recover_power_loss
  vars:
    kuberevive_report_dir: "{{ molecule_ephemeral_directory }}"
