---
# The canaries stay until the report is made, so that a connection that fails can be followed from them.
- name: Start the test pods
  kuberevive.cluster.pod_canary:
    state: started
    if_repaired: "{{ not survey_is_recovery | default(false) }}"
    # After an outage, a kubelet waits for up to a minute before it watches pods again.
    seconds: "{{ 20 if survey_is_stuck else 150 if survey_diagnosis.may_change else 60 }}"
    garbage: "{{ inventory_hostname == survey_diagnosis.canary_on | first and not survey_is_stuck }}"
  vars:
    survey_is_stuck: "{{ survey_diagnosis.cannot_settle or inventory_hostname in survey_diagnosis.stuck_on }}"
  when:
    - kuberevive_canary_pods | kuberevive.cluster.typed('bool')
    - inventory_hostname in survey_diagnosis.canary_on

- name: Make the health tests, and wait for those that are coming back
  ansible.builtin.import_tasks: inspect.yml
  vars:
    survey_show: nothing
    survey_inspect_age: "{{ [survey_max_age | float, 30] | max if survey_diagnosis.is_idle else 0 }}"
    survey_inspect_phases: [functions]
    survey_inspect_wait: "{{ kuberevive_settle_seconds | kuberevive.cluster.typed('seconds') | int }}"
