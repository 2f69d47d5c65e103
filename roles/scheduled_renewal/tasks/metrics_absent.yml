---
- name: Remove the metrics of all jobs
  ansible.builtin.include_tasks: metrics_files_absent.yml
  vars:
    __scheduled_renewal_metrics_names: .+

- name: Read the access control list
  ansible.builtin.command:
    argv: [getfacl, --omit-header, --absolute-names, "{{ __scheduled_renewal_old_metrics_dir }}"]
  changed_when: false
  check_mode: false
  failed_when: false # without getfacl or the directory, the user has no entry
  register: scheduled_renewal_metrics_acl

- name: Remove the user from the access control list
  ansible.builtin.command:
    argv: [setfacl, --remove, "user:{{ __scheduled_renewal_old_user }}", "{{ __scheduled_renewal_old_metrics_dir }}"]
  changed_when: true
  when: "('user:' ~ __scheduled_renewal_old_user ~ ':') in (scheduled_renewal_metrics_acl.stdout | default(''))"
