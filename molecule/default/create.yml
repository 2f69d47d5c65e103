---
- name: Create
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Bring a healthy cluster up
      ansible.builtin.command: "{{ lab | quote }} up --name {{ lab_name }} --profile v1.31 --masters 1 --workers 1"
      changed_when: true

    - name: Add a machine for scheduled jobs
      ansible.builtin.command: "{{ lab | quote }} control --name {{ lab_name }}"
      when: lab_has_control | default(false)
      changed_when: true

    - name: Write the inventory
      ansible.builtin.shell: "{{ lab | quote }} inventory --name {{ lab_name }} >{{ lab_inventory | quote }}"
      changed_when: true
