---
- name: Destroy
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Take the cluster away
      ansible.builtin.command: "{{ lab | quote }} down --name {{ lab_name }}"
      changed_when: true

    - name: Remove the inventory
      ansible.builtin.file:
        path: "{{ lab_inventory }}"
        state: absent
