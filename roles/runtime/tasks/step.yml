---
# For tasks_from in playbooks of 0.1.0, like the links to this file that are named after kinds of repair.
- name: Run the step in runtime_step
  kuberevive.cluster.step:
    step: "{{ runtime_step }}"
  throttle: "{{ runtime_step.alone | default(false) | int }}"
  when: runtime_step | length > 0
