---
# For tasks_from in playbooks of 0.1.0, like the links to this file that are named after kinds of repair.
- name: Run the step in etcd_step
  kuberevive.cluster.step:
    step: "{{ etcd_step }}"
  throttle: "{{ etcd_step.alone | default(false) | int }}"
  when: etcd_step | length > 0
