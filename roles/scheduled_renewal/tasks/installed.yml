---
# The service names the command, and the command names the jobs file. vars/main.yml takes their settings from these files.
- name: Read the installed service
  ansible.builtin.slurp:
    src: "{{ __scheduled_renewal_units }}/kuberevive-run@.service"
  register: scheduled_renewal_old_service
  failed_when: false # a new machine has none of these files

- name: Read the installed command
  ansible.builtin.slurp:
    src: "{{ __scheduled_renewal_old_home }}/bin/kuberevive-run"
  register: scheduled_renewal_old_command
  failed_when: false

- name: Read the installed jobs
  ansible.builtin.slurp:
    src: "{{ __scheduled_renewal_old_config_dir }}/jobs.yml"
  register: scheduled_renewal_old_jobs_file
  failed_when: false

- name: Take the settings from the installed jobs
  block:
    - name: Parse the installed jobs
      ansible.builtin.set_fact:
        scheduled_renewal_old_settings: "{{ scheduled_renewal_old_jobs_file.content | default('') | b64decode | from_yaml or {} }}"
  rescue:
    - name: Ignore a damaged jobs file
      ansible.builtin.set_fact:
        scheduled_renewal_old_settings: {}
