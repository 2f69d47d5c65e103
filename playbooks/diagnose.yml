---
# Reports what is wrong, and what would repair it. Changes nothing. Exit code 0: nothing critical; 2: something critical, or the health of
# the cluster could not be determined.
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

- name: Run the test pods, only with --tags canary
  hosts: "{{ query('kuberevive.cluster.hosts') }}"
  gather_facts: false
  tags: [never, canary]
  tasks:
    - name: Create and delete test objects, and a pod on each node
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: canary
        rolespec_validate: false
      vars:
        survey_canary_state: started # the diagnosis asks from these pods, and deletes them

- name: Diagnose every node
  hosts: "{{ query('kuberevive.cluster.hosts') }}"
  gather_facts: false
  tags: [always]
  tasks:
    - name: Inspect the nodes and report problems
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: diagnose
        rolespec_validate: false
