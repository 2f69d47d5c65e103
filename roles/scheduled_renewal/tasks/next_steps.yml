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
  when: not ansible_check_mode

- name: Name the steps that are left
  ansible.builtin.debug:
    msg: "{{ lookup('ansible.builtin.template', 'next_steps.txt.j2').splitlines() }}"
  vars:
    __scheduled_renewal_refused: "{{ scheduled_renewal_validated.results | selectattr('rc', 'defined') | rejectattr('rc', 'eq', 0) }}"
