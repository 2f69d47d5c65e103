---
# Breaks the cluster with `faults` (fault of the lab: node). A diagnosis must then find the root causes `expected`, and no other.
- name: Break the cluster
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Start awkward applications
      ansible.builtin.command: "{{ lab | quote }} break --name {{ lab_name }} workload.bystanders"
      changed_when: true

    - name: Note the data of the cluster
      ansible.builtin.shell: "{{ lab | quote }} snapshot-data --name {{ lab_name }} >{{ molecule_ephemeral_directory | quote }}/data.json"
      changed_when: true

    - name: Inject the faults
      ansible.builtin.command: "{{ lab | quote }} break --name {{ lab_name }} {{ item.key }} --on {{ item.value }}"
      loop: "{{ faults | dict2items }}"
      changed_when: true

    - name: Let the faults take effect
      ansible.builtin.wait_for:
        timeout: "{{ settle | default(15) }}"

    - name: Diagnose the cluster
      ansible.builtin.command:
        argv:
          - ansible-playbook
          - --inventory={{ lab_inventory }}
          - --extra-vars=kuberevive_report_dir={{ molecule_ephemeral_directory }}
          - kuberevive.cluster.diagnose
      register: diagnosis
      changed_when: false
      failed_when: diagnosis.rc not in [0, 2]

    - name: Compare the root causes
      ansible.builtin.assert:
        that: found | sort == expected | sort
        fail_msg: "the diagnosis has found {{ found }}"
      vars:
        roots: "{{ (lookup('file', molecule_ephemeral_directory ~ '/report.json') | from_json).findings | rejectattr('cause') }}"
        found: "{{ roots | map(attribute='code') | zip(roots | map(attribute='host')) | map('join', '@') | unique }}"

- name: Note what a role must leave alone
  hosts: masters:workers
  gather_facts: false
  tasks:
    - name: List the containers, files, units and mounts of the site
      ansible.builtin.script: ../../tests/scenarios/site_state.sh
      register: site
      changed_when: false

    - name: Keep the list
      ansible.builtin.copy:
        content: "{{ site.stdout }}"
        dest: "{{ molecule_ephemeral_directory }}/site-{{ inventory_hostname }}.txt"
        mode: "0600"
      delegate_to: localhost
