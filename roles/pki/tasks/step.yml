---
# For tasks_from in playbooks of 0.1.0, like the links to this file that are named after kinds of repair.
- name: Run the step in pki_step
  kuberevive.cluster.step:
    step: "{{ pki_step }}"
  throttle: "{{ pki_step.alone | default(false) | int }}"
  when: pki_step | length > 0
