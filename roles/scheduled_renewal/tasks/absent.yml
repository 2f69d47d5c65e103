---
- name: Remove the timers
  ansible.builtin.include_tasks: timers_absent.yml
  vars:
    __scheduled_renewal_timers_kept: []

- name: Stop running jobs
  ansible.builtin.systemd_service:
    name: "kuberevive-run@{{ scheduled_renewal_item }}.service"
    state: stopped
  loop: "{{ __scheduled_renewal_old_jobs }}"
  loop_control:
    loop_var: scheduled_renewal_item
  when: __scheduled_renewal_old_service | length > 0

- name: Clean up the metrics directory
  ansible.builtin.include_tasks: metrics_absent.yml
  when: __scheduled_renewal_old_metrics_dir | length > 0

- name: Remove the code and the configuration
  ansible.builtin.include_tasks: files_absent.yml

- name: Reload systemd
  ansible.builtin.systemd_service:
    daemon_reload: true

- name: Clear the failed state of the jobs
  ansible.builtin.command:
    argv: [systemctl, reset-failed, "kuberevive-run@*"]
  changed_when: false

- name: Look for what is kept
  ansible.builtin.stat:
    path: "{{ scheduled_renewal_item.path }}"
  loop:
    - {path: "{{ __scheduled_renewal_old_config_dir }}", why: "your inventories, SSH key and known_hosts"}
    - {path: "{{ __scheduled_renewal_old_state_dir }}", why: "reports and backups of past runs, and their owner, the user {{ __scheduled_renewal_old_user }}"}
    - {path: "{{ '' if ansible_check_mode else __scheduled_renewal_old_home }}", why: files that this role has not installed}
  loop_control:
    loop_var: scheduled_renewal_item
    label: "{{ scheduled_renewal_item.path }}"
  register: scheduled_renewal_kept

- name: List what is kept
  ansible.builtin.debug:
    msg: "{{ lookup('ansible.builtin.template', 'kept.txt.j2').splitlines() }}"
