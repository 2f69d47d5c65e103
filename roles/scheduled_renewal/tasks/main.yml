---
- name: Check this machine and the variables
  ansible.builtin.import_tasks: preflight.yml

- name: Read the settings of an earlier installation
  ansible.builtin.import_tasks: installed.yml

- name: Install and schedule
  when: scheduled_renewal_state == 'present'
  block:
    - name: Create the user and the directories
      ansible.builtin.import_tasks: directories.yml
    - name: Install the code
      ansible.builtin.import_tasks: code.yml
    - name: Remove obsolete metrics
      ansible.builtin.include_tasks: metrics_obsolete.yml
      when: __scheduled_renewal_old_metrics_dir | length > 0
    - name: Prepare the metrics directory
      ansible.builtin.include_tasks: metrics.yml
      when: scheduled_renewal_metrics_dir | length > 0
    - name: Write the jobs
      ansible.builtin.import_tasks: jobs.yml
    - name: Write and start the units
      ansible.builtin.import_tasks: units.yml
    - name: Check whether the jobs can run
      ansible.builtin.import_tasks: next_steps.yml

- name: Remove the scheduled jobs
  ansible.builtin.include_tasks: absent.yml
  when: scheduled_renewal_state == 'absent'
