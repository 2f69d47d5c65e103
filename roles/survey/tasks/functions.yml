---
# The canaries stay until the report is made, so that a connection that fails can be followed from them.
- name: Start the test pods
  kuberevive.cluster.pod_canary:
    state: started
    if_repaired: "{{ not survey_is_recovery | default(false) }}"
    # After an outage, a kubelet waits for up to a minute before it watches pods again.
    seconds: "{{ 20 if survey_is_stuck else 150 if survey_judgement.may_change else 60 }}"
    garbage: "{{ inventory_hostname == survey_judgement.canary_on | first and not survey_is_stuck }}"
  vars:
    survey_is_stuck: "{{ survey_judgement.cannot_settle or inventory_hostname in survey_judgement.stuck_on }}"
  when:
    - kuberevive_canary_pods | kuberevive.cluster.typed('bool')
    - inventory_hostname in survey_judgement.canary_on

- name: Test the functions of the cluster, and wait for those that are coming back
  ansible.builtin.import_tasks: look.yml
  vars:
    survey_show: nothing
    survey_look_age: "{{ 0 if survey_judgement.done or survey_judgement.settling or survey_judgement.critical else 30 }}"
    survey_look_phases: [functions]
    survey_look_wait: "{{ kuberevive_settle_seconds | kuberevive.cluster.typed('seconds') | int }}"
