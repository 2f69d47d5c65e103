---
# Stops the cluster in order, and switches all its machines off (docs/shutdown.md). It only shows its plan without
# -e kuberevive_shutdown_confirm=true. On battery: -e kuberevive_shutdown_within=120s
- name: Check the inventory and the request
  hosts: "{{ 'localhost' if ansible_limit is not defined else 'all' }}" # --limit removes localhost
  connection: local
  gather_facts: false
  tags: [always]
  tasks:
    - name: Validate the inventory and the variables
      ansible.builtin.import_role:
        name: kuberevive.cluster.shutdown
        tasks_from: inventory
        rolespec_validate: false

- name: Shut the cluster down
  hosts: "{{ query('kuberevive.cluster.hosts') }}"
  gather_facts: false
  tags: [always]
  tasks:
    - name: Check, back up, stop and power off
      ansible.builtin.import_role:
        name: kuberevive.cluster.shutdown
        rolespec_validate: false
