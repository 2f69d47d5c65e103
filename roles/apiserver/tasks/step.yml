---
# For tasks_from in playbooks of 0.1.0, like the links to this file that are named after kinds of repair.
- name: Run the step in apiserver_step
  kuberevive.cluster.step:
    step: "{{ apiserver_step }}"
  throttle: "{{ apiserver_step.alone | default(false) | int }}"
  when: apiserver_step | length > 0
