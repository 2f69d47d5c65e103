---
- name: Validate the inventory and the variables
  kuberevive.cluster.preflight:
    variables_only: true
  run_once: true

- name: Assert that the inventory has a control machine
  ansible.builtin.assert:
    that: groups['control'] | default([]) | length > 0
    fail_msg: "Nothing was done: the inventory has no host in group 'control'. Add the machine that runs the scheduled jobs"
    quiet: true
