---
# __scheduled_renewal_metrics_names: a regular expression for the names of the jobs.
- name: Find metrics files
  ansible.builtin.find:
    paths: "{{ __scheduled_renewal_old_metrics_dir }}"
    patterns: ["kuberevive-({{ __scheduled_renewal_metrics_names }})(@.+)?[.]prom$"]
    use_regex: true
    contains: "# HELP kuberevive_(job_last_|run_exit_code)" # a site's own script may write a file of such a name
  register: scheduled_renewal_metrics_found

- name: Remove metrics files
  ansible.builtin.file:
    path: "{{ scheduled_renewal_item }}"
    state: absent
  loop: "{{ scheduled_renewal_metrics_found.files | map(attribute='path') }}"
  loop_control:
    loop_var: scheduled_renewal_item
