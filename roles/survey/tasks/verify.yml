---
# A task that runs on each host costs a process there, even if it is skipped. A preview waits for nothing, so it has no such task.
- name: Verify the cluster and report the result
  ansible.builtin.import_tasks: "{{ 'verify_preview.yml' if ansible_check_mode else 'verify_run.yml' }}"

- name: Write certificates.json
  ansible.builtin.import_tasks: calendar.yml
  when: survey_leaves_calendar

- name: Publish the result as statistics
  ansible.builtin.set_stats:
    data:
      kuberevive_end:
        state: "{{ survey_diagnosis.state }}"
        critical: "{{ survey_diagnosis.critical }}"
        warning: "{{ survey_diagnosis.warning }}"
        not_reached: "{{ survey_diagnosis.not_reached }}"
        report: "{{ survey_diagnosis.report }}"
  run_once: true

- name: Fail if the cluster is not healthy
  ansible.builtin.fail:
    msg: "{{ survey_diagnosis.ending }}"
  when: survey_diagnosis.ending | length > 0
  run_once: true
