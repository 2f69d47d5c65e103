---
# Writes an inventory of the whole cluster, from the address of one control plane node: -i 10.0.0.11, (with the comma). It works without an
# API server. An existing file is never overwritten.
- name: Inspect the given nodes
  hosts: all
  gather_facts: false
  tasks:
    - name: Find the other nodes
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: members
        rolespec_validate: false
      vars:
        survey_group: kr_found

- name: Inspect the nodes that they know
  hosts: "{{ groups['kr_found'] | default([]) }}"
  gather_facts: false
  tasks:
    - name: Find the other nodes
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: members
        rolespec_validate: false
      vars:
        survey_group: kr_found_later

# If the given node had no API server, another one may know more.
- name: Inspect the nodes that those know
  hosts: "{{ groups['kr_found_later'] | default([]) }}"
  gather_facts: false
  tasks:
    - name: Find the other nodes
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: members
        rolespec_validate: false
      vars:
        survey_group: kr_not_inspected

- name: Write the inventory
  hosts: all
  gather_facts: false
  tasks:
    - name: List the nodes that were found
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: members_inventory
        rolespec_validate: false
