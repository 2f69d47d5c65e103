---
# Lists every certificate of every node by expiry date, and who renews it. Changes nothing. Exit code 0: all are valid; 2: one that the
# cluster relies on is not valid, or not everything could be inspected.
- name: Check the inventory
  hosts: "{{ 'localhost' if ansible_limit is not defined else 'all' }}" # --limit removes localhost
  connection: local
  gather_facts: false
  tags: [always]
  tasks:
    - name: Validate the inventory and the variables
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: inventory
        rolespec_validate: false

- name: Report the certificates of every node
  hosts: "{{ query('kuberevive.cluster.hosts') }}"
  gather_facts: false
  tags: [always]
  tasks:
    - name: Inspect the nodes and write the report
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: certificates
        rolespec_validate: false
