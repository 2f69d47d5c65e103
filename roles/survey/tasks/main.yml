---
- name: Validate the inventory and the variables
  kuberevive.cluster.preflight:
    allow: "{{ kuberevive_allow }}"
  run_once: true

- name: Inspect the nodes and plan the repairs
  ansible.builtin.import_tasks: inspect.yml
  vars:
    survey_show: plan

- name: Check that the runs to remove exist
  kuberevive.cluster.run_names:
  when: "'backup.remove' in kuberevive_allow | string"
  run_once: true

# Before anything is changed: a repair restarts containers, and their logs go with them.
- name: Save the logs before repairing the cluster
  ansible.builtin.import_tasks: logs.yml
  vars:
    # The task runs once, but each host may have its own setting.
    survey_sources: "{{ survey_diagnosis.keep_logs_of | intersect(ansible_play_batch) | sort }}"
    survey_wanted: >-
      {{ survey_sources | map('extract', hostvars) | map(attribute='kuberevive_evidence', default=true)
         | map('kuberevive.cluster.typed', 'bool') | list }}
    survey_logs_of: "{{ survey_sources | zip(survey_wanted) | selectattr(1) | map('first') | list }}"
  when:
    - kuberevive_evidence | kuberevive.cluster.typed('bool')
    - kuberevive_report_dir | length > 0
    - not ansible_check_mode
    - survey_diagnosis.kinds | length > 0
    - survey_diagnosis | kuberevive.cluster.findings(severity='critical') | length > 0
    - survey_sources | length > 0

# A phase also visits hosts without a step, because an earlier repair may uncover one. Without any change, none can.
# A preview visits them if a consent is missing, too: the command only asks about phases that had their turn.
- name: Create the groups of hosts to repair
  ansible.builtin.add_host:
    name: "{{ survey_visit.1 }}"
    groups: ["kr_{{ survey_visit.0.key }}"]
  loop: >-
    {{ survey_diagnosis.order | dict2items | subelements('value')
       if survey_diagnosis.kinds or survey_diagnosis.may_change
          or (ansible_check_mode and survey_diagnosis.refused | selectattr('consent') | list)
       else [] }}
  loop_control:
    loop_var: survey_visit
    label: "{{ survey_visit.0.key }}: {{ survey_visit.1 }}"
  changed_when: false
  run_once: true
