---
- name: Run the due repairs
  ansible.builtin.import_tasks: steps.yml

- name: Test the functions again
  ansible.builtin.import_tasks: functions.yml
