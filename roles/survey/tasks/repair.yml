---
- name: Inspect the nodes
  ansible.builtin.import_tasks: layer.yml

- name: Run the due repairs
  ansible.builtin.import_tasks: steps.yml

# Only these phases start a unit and wait for it. The unit's log may then show a cause that has a repair of its own.
- name: Repair what has made a step fail
  ansible.builtin.include_tasks: repair_causes.yml
  when:
    - survey_failed is defined
    - "'runtime' in survey_phases or 'kubelet' in survey_phases"
