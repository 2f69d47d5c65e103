---
- name: Validate each job
  ansible.builtin.command:
    argv:
      - runuser
      - -u
      - "{{ scheduled_renewal_user }}"
      - --
      - "{{ scheduled_renewal_home }}/bin/kuberevive-run"
      - --validate
      - "{{ scheduled_renewal_item }}"
    chdir: /
  loop: "{{ __scheduled_renewal_jobs.keys() | list }}"
  loop_control:
    loop_var: scheduled_renewal_item
  register: scheduled_renewal_validated
  changed_when: false
  failed_when: scheduled_renewal_validated.rc not in [0, 3]

- name: Report jobs that cannot run yet
  ansible.builtin.debug:
    msg: "{{ scheduled_renewal_item.stderr_lines }}"
  loop: "{{ scheduled_renewal_validated.results | selectattr('rc', 'defined') | rejectattr('rc', 'eq', 0) }}"
  loop_control:
    loop_var: scheduled_renewal_item
    label: "job {{ scheduled_renewal_item.scheduled_renewal_item }} cannot run yet"
