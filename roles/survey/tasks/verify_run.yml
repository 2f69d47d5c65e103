---
- name: Inspect the nodes again
  ansible.builtin.import_tasks: inspect.yml
  vars:
    survey_show: nothing
    # A site's own playbook may have changed the nodes since the plan. A recovery knows all that has happened.
    survey_inspect_age: >-
      {{ [survey_max_age | float, 30 if survey_is_recovery | default(false) and survey_diagnosis.is_idle else 0] | max }}
    survey_inspect_asks: false # repaired components may still be starting

- name: Wait until the cluster is healthy, and run the health tests
  kuberevive.cluster.settle:
    seconds: "{{ kuberevive_settle_seconds | kuberevive.cluster.typed('seconds') | int if survey_diagnosis.may_change else 0 }}"
    canary: true
    stuck_on: "{{ survey_diagnosis.stuck_on }}"
  when:
    - >-
      survey_diagnosis.done > 0 or survey_diagnosis.settling > 0
      or (survey_is_recovery | default(false) and kuberevive_canary_pods | kuberevive.cluster.typed('bool'))
    - not survey_diagnosis.cannot_settle
    - not survey_next_boot | default(false) # those repairs restart nothing
  register: survey_settled

- name: Prove that the health tests pass
  ansible.builtin.include_tasks: health_tests.yml
  when: survey_settled is not skipped or (survey_is_recovery | default(false) and survey_diagnosis.has_api)

# This play always runs, so --tags and --skip-tags could not keep these repairs out.
- name: Repair what only that test has revealed
  ansible.builtin.include_tasks: health_tests_repair.yml
  when:
    - survey_is_recovery | default(false)
    - survey_diagnosis.phases == ['functions'] and survey_diagnosis.kinds | length > 0
    - "'all' in ansible_run_tags and ansible_skip_tags | length == 0"

- name: Report the result
  ansible.builtin.import_tasks: verdict.yml

- name: Delete the test pods
  ansible.builtin.import_tasks: canary_end.yml

- name: Release the cluster lock and remove old saved files
  kuberevive.cluster.run_end:
    keep: "{{ kuberevive_keep_runs | kuberevive.cluster.typed('count') }}"
    healthy: "{{ survey_diagnosis.state == 'healthy' }}"
  when: >-
    survey_diagnosis.done > 0
    or kuberevive_allow | kuberevive.cluster.typed('list') | select('match', 'backup[.]remove=') | list | length > 0
