---
- name: Inspect the nodes and run the due repairs
  ansible.builtin.include_tasks: repair.yml
  when: survey_pass == 1 or survey_diagnosis.kinds | length > 0
