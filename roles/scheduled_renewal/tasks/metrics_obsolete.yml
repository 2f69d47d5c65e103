---
# node_exporter would go on exporting the last result of a job that no longer writes it.
- name: Clean up the earlier metrics directory
  ansible.builtin.include_tasks: metrics_absent.yml
  when: __scheduled_renewal_old_metrics_dir | normpath != scheduled_renewal_metrics_dir | normpath

- name: Remove the metrics of obsolete jobs
  ansible.builtin.include_tasks: metrics_files_absent.yml
  vars:
    __scheduled_renewal_jobs_gone: "{{ __scheduled_renewal_old_jobs | difference(__scheduled_renewal_jobs | list) }}"
    __scheduled_renewal_metrics_names: "{{ __scheduled_renewal_jobs_gone | map('regex_escape') | join('|') }}"
  when: __scheduled_renewal_jobs_gone | length > 0
