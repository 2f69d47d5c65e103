---
# For tasks_from in playbooks of 0.1.0, like the links to this file that are named after kinds of repair.
- name: Run the step in kubelet_step
  kuberevive.cluster.step:
    step: "{{ kubelet_step }}"
  throttle: "{{ kubelet_step.alone | default(false) | int }}"
  when: kubelet_step | length > 0
