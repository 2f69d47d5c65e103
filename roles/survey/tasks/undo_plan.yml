---
- name: Check that a run is named
  ansible.builtin.assert:
    that: kuberevive_run | default('', true) | string | length > 0
    fail_msg: "Nothing was done: name the run to undo with -e kuberevive_run=ID. The playbook runs lists the IDs"
    quiet: true
  run_once: true

- name: Inspect the nodes
  ansible.builtin.import_tasks: inspect.yml
  vars:
    survey_show: nothing

- name: Check that the run and its repairs exist
  kuberevive.cluster.run_names:
    run: "{{ kuberevive_run }}"
    also: "{{ kuberevive_undo | kuberevive.cluster.typed('list') }}"
  run_once: true

- name: List what can be undone
  kuberevive.cluster.run_undo:
    run: "{{ kuberevive_run }}"
    also: "{{ kuberevive_undo | kuberevive.cluster.typed('list') }}"
  check_mode: true
  register: survey_undo
  changed_when: false

- name: Create the group of nodes on which something can be undone
  ansible.builtin.group_by:
    key: kr_undo
  when: survey_undo.due
  changed_when: false
