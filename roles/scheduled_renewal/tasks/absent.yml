---
- name: Remove the timers
  ansible.builtin.include_tasks: timers_absent.yml
  vars:
    __scheduled_renewal_timers_kept: []

- name: Check whether the service is installed
  ansible.builtin.stat:
    path: "{{ __scheduled_renewal_units }}/kuberevive-run@.service"
  register: scheduled_renewal_service_seen

- name: Stop running jobs
  ansible.builtin.systemd_service:
    name: "kuberevive-run@{{ scheduled_renewal_item }}.service"
    state: stopped
  loop: "{{ __scheduled_renewal_jobs.keys() | list }}"
  loop_control:
    loop_var: scheduled_renewal_item
  when: scheduled_renewal_service_seen.stat.exists

- name: Clean up the metrics directory
  ansible.builtin.include_tasks: metrics_absent.yml
  when: scheduled_renewal_metrics_dir | length > 0

- name: Remove installed files
  ansible.builtin.file:
    path: "{{ scheduled_renewal_item }}"
    state: absent
  loop: "{{ own }}"
  loop_control:
    loop_var: scheduled_renewal_item
  vars:
    own:
      - "{{ __scheduled_renewal_units }}/kuberevive-run@.service"
      - "{{ scheduled_renewal_home }}"
      - "{{ scheduled_renewal_config_dir }}/jobs.yml"
      - "{{ scheduled_renewal_config_dir }}/ansible.cfg"

- name: Reload systemd
  ansible.builtin.systemd_service:
    daemon_reload: true

- name: List what is kept
  ansible.builtin.debug:
    msg:
      - "Kept, because it is your configuration: {{ scheduled_renewal_config_dir }} (inventories, SSH key, known_hosts)"
      - "Kept, because it contains the reports of past runs: {{ scheduled_renewal_state_dir }} and its owner, user {{ scheduled_renewal_user }}"
