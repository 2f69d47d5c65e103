---
# For tasks_from in playbooks of 0.1.0, like the links to this file that are named after kinds of repair.
- name: Run the step in controllers_step
  kuberevive.cluster.step:
    step: "{{ controllers_step }}"
  throttle: "{{ controllers_step.alone | default(false) | int }}"
  when: controllers_step | length > 0
