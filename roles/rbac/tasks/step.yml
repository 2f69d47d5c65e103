---
# For tasks_from in playbooks of 0.1.0, like the links to this file that are named after kinds of repair.
- name: Run the step in rbac_step
  kuberevive.cluster.step:
    step: "{{ rbac_step }}"
  throttle: "{{ rbac_step.alone | default(false) | int }}"
  when: rbac_step | length > 0
