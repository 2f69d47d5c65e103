---
- name: Inspect the nodes again
  ansible.builtin.import_tasks: look.yml
  vars:
    survey_show: nothing
    survey_look_age: "{{ survey_max_age }}" # reuses the first inspection if nothing was changed since
    survey_look_asks: false # repaired components may still be starting

- name: Wait until the cluster is healthy, and run the health tests
  kuberevive.cluster.settle:
    seconds: "{{ kuberevive_settle_seconds | kuberevive.cluster.typed('seconds') | int if survey_judgement.may_change else 0 }}"
    canary: true
    stuck_on: "{{ survey_judgement.stuck_on }}"
  when:
    - not ansible_check_mode
    - >-
      survey_judgement.done > 0 or survey_judgement.settling > 0
      or (survey_is_recovery | default(false) and kuberevive_canary_pods | kuberevive.cluster.typed('bool'))
    - not survey_judgement.cannot_settle
    - not survey_next_boot | default(false) # those repairs restart nothing
  register: survey_settled

- name: Prove the functions of the cluster
  ansible.builtin.include_tasks: functions.yml
  when:
    - not ansible_check_mode
    - survey_settled is not skipped or (survey_is_recovery | default(false) and survey_judgement.has_api)

# This play always runs, so --tags and --skip-tags could not keep these repairs out.
- name: Repair what only that test has revealed
  ansible.builtin.include_tasks: functions_repair.yml
  when:
    - survey_is_recovery | default(false)
    - survey_judgement.phases == ['functions'] and survey_judgement.kinds | length > 0
    - "'all' in ansible_run_tags and ansible_skip_tags | length == 0"

- name: Inspect the nodes and report the result
  ansible.builtin.import_tasks: look.yml
  vars:
    survey_show: end
    survey_look_age: 60 # nothing has changed since the last inspection above

- name: Save the facts and the logs if no cause was found
  ansible.builtin.include_tasks: logs.yml
  when:
    - survey_judgement.evidence | length > 0
    - inventory_hostname in survey_judgement.keep_logs_of + ansible_play_batch[:1]

- name: Delete the test pods
  ansible.builtin.import_tasks: canary_end.yml

- name: Release the cluster lock and remove old saved files
  kuberevive.cluster.run_end:
    keep: "{{ kuberevive_keep_runs | kuberevive.cluster.typed('count') }}"
    healthy: "{{ survey_judgement.state == 'healthy' }}"
  when: >-
    survey_judgement.done > 0
    or kuberevive_allow | kuberevive.cluster.typed('list') | select('match', 'backup[.]remove=') | list | length > 0

- name: Write certificates.json
  ansible.builtin.import_tasks: calendar.yml
  when: survey_leaves_calendar

- name: Publish the result as statistics
  ansible.builtin.set_stats:
    data:
      kuberevive_end:
        state: "{{ survey_judgement.state }}"
        critical: "{{ survey_judgement.critical }}"
        warning: "{{ survey_judgement.warning }}"
        not_reached: "{{ survey_judgement.not_reached }}"
        report: "{{ survey_judgement.report }}"
  run_once: true

- name: Fail if the cluster is not healthy
  ansible.builtin.fail:
    msg: "{{ survey_judgement.ending }}"
  when: survey_judgement.ending | length > 0
  run_once: true
