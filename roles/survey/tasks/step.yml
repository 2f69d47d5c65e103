---
# Included for every node, in a file of its own: an include for some nodes only would run node by node, in the order of its first use, so
# that a service could be started before its requirements are repaired on another node.
- name: Run step {{ survey_round | join(' or ') }}
  kuberevive.cluster.step:
    step: "{{ survey_step }}"
  throttle: "{{ survey_step.alone | default(false) | int }}"
  when: survey_step | length > 0
