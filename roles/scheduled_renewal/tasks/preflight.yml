---
- name: Gather facts about the machine
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution, service_mgr]

- name: Assert that systemd manages services
  ansible.builtin.assert:
    that: ansible_facts.service_mgr == 'systemd'
    fail_msg: >-
      Nothing was done: {{ inventory_hostname }} runs {{ ansible_facts.service_mgr }}, not systemd, so it has no timers. Choose another
      machine for group 'control', or run kuberevive-run with cron (docs/scheduled.md)
    quiet: true

- name: Read the systemd version
  ansible.builtin.command:
    argv: [systemctl, --version]
  changed_when: false
  check_mode: false
  register: scheduled_renewal_systemd

- name: Assert that systemd can restart failed jobs
  ansible.builtin.assert:
    that: (scheduled_renewal_systemd.stdout | regex_search('^systemd (\\d+)', '\\1') | default(['0'], true) | first | int) >= 244
    fail_msg: >-
      Nothing was done: {{ scheduled_renewal_systemd.stdout_lines | first | default('no systemd') }} on {{ inventory_hostname }} is too
      old: restarting a failed job (Type=oneshot with Restart=on-failure) needs 244 or newer. Choose another machine for group 'control'
      (RHEL 9, Debian 11, Ubuntu 20.04 or newer), or run kuberevive-run with cron (docs/scheduled.md)
    quiet: true
  when: scheduled_renewal_state == 'present'

- name: Assert that the distribution is supported
  ansible.builtin.assert:
    that: ansible_facts.os_family in ['Debian', 'RedHat']
    fail_msg: "Nothing was done: {{ inventory_hostname }} is not Debian-like or RHEL-like, but {{ ansible_facts.os_family }}"
    quiet: true

- name: Assert that every timer has a job
  ansible.builtin.assert:
    that: __scheduled_renewal_timers.keys() | difference(__scheduled_renewal_jobs.keys()) | length == 0
    fail_msg: >-
      Nothing was done: scheduled_renewal_timers contains {{ __scheduled_renewal_timers.keys() | difference(__scheduled_renewal_jobs.keys())
      | join(', ') }}, but scheduled_renewal_jobs does not
    quiet: true

- name: Assert that every timer has one schedule
  ansible.builtin.assert:
    that: ('on_calendar' in scheduled_renewal_item.value) != (scheduled_renewal_item.value.at_boot | default(false) | bool)
    fail_msg: "Nothing was done: the timer {{ scheduled_renewal_item.key }} of scheduled_renewal_timers needs either on_calendar or at_boot: true"
    quiet: true
  loop: "{{ __scheduled_renewal_timers | dict2items if scheduled_renewal_state == 'present' else [] }}"
  loop_control:
    loop_var: scheduled_renewal_item
    label: "{{ scheduled_renewal_item.key }}"

- name: Assert that the backup job has a public key, and no private one
  ansible.builtin.assert:
    that:
      - scheduled_renewal_backup.kuberevive_backup_recipients | default('') | length > 0 or scheduled_renewal_backup_locations | length > 0
      - "'kuberevive_backup_key' not in scheduled_renewal_backup"
      - scheduled_renewal_backup | to_json is not search('AGE-SECRET-KEY|PRIVATE KEY')
      - __scheduled_renewal_backup_places | reject('match', '/|s3://') | list | length == 0
    fail_msg: >-
      Nothing was done: scheduled_renewal_backup needs public keys in kuberevive_backup_recipients, and must not contain a private key.
      Its kuberevive_backup, and each of scheduled_renewal_backup_locations, must be an absolute path or s3://BUCKET/PREFIX
    quiet: true
  when: __scheduled_renewal_has_backup | bool

- name: Validate the timer schedules
  ansible.builtin.command:
    argv: [systemd-analyze, calendar, "{{ scheduled_renewal_item.value.on_calendar }}"]
  loop: "{{ __scheduled_renewal_timers | dict2items | selectattr('value.on_calendar', 'defined') if scheduled_renewal_state == 'present' else [] }}"
  loop_control:
    loop_var: scheduled_renewal_item
    label: "{{ scheduled_renewal_item.key }}: {{ scheduled_renewal_item.value.on_calendar }}"
  changed_when: false
  check_mode: false

- name: Load variables of the distribution
  ansible.builtin.include_vars: "{{ ansible_facts.os_family }}.yml"
