---
# For tasks_from in playbooks of 0.1.0, like the links to this file that are named after kinds of repair.
- name: Run the step in host_step
  kuberevive.cluster.step:
    step: "{{ host_step }}"
  throttle: "{{ host_step.alone | default(false) | int }}"
  when: host_step | length > 0
