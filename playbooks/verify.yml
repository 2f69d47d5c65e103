---
# Last part of every repair: waits until the cluster has settled, verifies and reports its state. The exit code describes that state.
- name: Verify and report
  hosts: "{{ query('kuberevive.cluster.hosts') }}"
  gather_facts: false
  tags: [always]
  tasks:
    - name: Include hosts that failed earlier
      ansible.builtin.meta: clear_host_errors
    - name: Verify the state of the cluster
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: verify
        rolespec_validate: false
