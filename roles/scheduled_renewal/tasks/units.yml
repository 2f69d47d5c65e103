---
- name: Write the service
  ansible.builtin.template:
    src: kuberevive-run@.service.j2
    dest: "{{ __scheduled_renewal_units }}/kuberevive-run@.service"
    owner: root
    group: root
    mode: "0644"
  register: scheduled_renewal_service

- name: Write the timers
  ansible.builtin.template:
    src: kuberevive-run.timer.j2
    dest: "{{ __scheduled_renewal_units }}/kuberevive-run@{{ scheduled_renewal_item.key }}.timer"
    owner: root
    group: root
    mode: "0644"
  loop: "{{ __scheduled_renewal_timers | dict2items }}"
  loop_control:
    loop_var: scheduled_renewal_item
    label: "{{ scheduled_renewal_item.key }}"
  register: scheduled_renewal_timer_files

- name: Remove obsolete timers
  ansible.builtin.include_tasks: timers_absent.yml
  vars:
    __scheduled_renewal_timers_kept: "{{ __scheduled_renewal_timers.keys() | map('regex_replace', '^(.*)$', 'kuberevive-run@\\1.timer') | list }}"

- name: Reload systemd
  ansible.builtin.systemd_service:
    daemon_reload: true
  when: scheduled_renewal_service is changed or scheduled_renewal_timer_files is changed

# A timer for the boot is only enabled: started now, it would run its job at once.
- name: Enable and start the timers
  ansible.builtin.systemd_service:
    name: "kuberevive-run@{{ scheduled_renewal_item }}.timer"
    enabled: true
    state: >-
      {{ ('restarted' if scheduled_renewal_timer_files is changed else 'started')
         if 'on_calendar' in __scheduled_renewal_timers[scheduled_renewal_item] else omit }}
  loop: "{{ __scheduled_renewal_timers.keys() | list }}"
  loop_control:
    loop_var: scheduled_renewal_item
  when: not (ansible_check_mode and scheduled_renewal_timer_files is changed) # --check has not written the timers
