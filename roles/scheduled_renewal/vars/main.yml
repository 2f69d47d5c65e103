---
# Where the collection is, and in it the command's own code.
__scheduled_renewal_collection: "{{ scheduled_renewal_home }}/collections/ansible_collections/kuberevive/cluster"
__scheduled_renewal_units: /etc/systemd/system
__scheduled_renewal_has_backup: "{{ scheduled_renewal_backup | length > 0 or scheduled_renewal_backup_locations | length > 0 }}"
# The job's variables override a cluster's settings. So the job has no default location if the clusters' locations are prepared.
__scheduled_renewal_backup_vars: >-
  {{ ({} if scheduled_renewal_backup_locations else {'kuberevive_backup': scheduled_renewal_state_dir ~ '/backups'})
     | combine(scheduled_renewal_backup) }}
__scheduled_renewal_backup_places: >-
  {{ ([__scheduled_renewal_backup_vars.kuberevive_backup] if 'kuberevive_backup' in __scheduled_renewal_backup_vars else [])
     + scheduled_renewal_backup_locations if __scheduled_renewal_has_backup else [] }}
# The operator's jobs and timers, with the optional ones. A job or timer of the operator with the same name has precedence.
__scheduled_renewal_backup_job:
  backup:
    playbook: kuberevive.cluster.backup
    extra_vars: "{{ __scheduled_renewal_backup_vars }}"
__scheduled_renewal_backup_timer:
  backup: {on_calendar: daily, randomized_delay: 1h}
__scheduled_renewal_reboot_job:
  check-reboot: {playbook: kuberevive.cluster.check_reboot}
__scheduled_renewal_reboot_timer:
  check-reboot: {on_calendar: "06:00", randomized_delay: 1h}
# Nobody is present, so not even the consents of an inventory count.
__scheduled_renewal_recover_job:
  recover:
    playbook: kuberevive.cluster.recover_power_loss
    attempts: 3
    extra_vars: {kuberevive_allow: [], kuberevive_boot_seconds: 600}
__scheduled_renewal_recover_timer:
  recover: {at_boot: true}
__scheduled_renewal_jobs: >-
  {{ (__scheduled_renewal_backup_job if __scheduled_renewal_has_backup else {})
     | combine(__scheduled_renewal_reboot_job if scheduled_renewal_check_reboot | bool else {})
     | combine(__scheduled_renewal_recover_job if scheduled_renewal_recover_at_boot | bool else {}, scheduled_renewal_jobs) }}
__scheduled_renewal_timers: >-
  {{ (__scheduled_renewal_backup_timer if __scheduled_renewal_has_backup else {})
     | combine(__scheduled_renewal_reboot_timer if scheduled_renewal_check_reboot | bool else {})
     | combine(__scheduled_renewal_recover_timer if scheduled_renewal_recover_at_boot | bool else {}, scheduled_renewal_timers) }}
# The settings of the installation that this run has found (tasks/installed.yml). Without one, those of this run.
__scheduled_renewal_old_service: "{{ scheduled_renewal_old_service.content | default('') | b64decode }}"
__scheduled_renewal_old_user: >-
  {{ __scheduled_renewal_old_service | regex_findall('(?m)^User=(.+)$') | first | default(scheduled_renewal_user) }}
__scheduled_renewal_old_home: >-
  {{ __scheduled_renewal_old_service | regex_findall('(?m)^ExecStart=(.+)/bin/kuberevive-run ') | first | default(scheduled_renewal_home) }}
__scheduled_renewal_old_config_dir: >-
  {{ scheduled_renewal_old_command.content | default('') | b64decode | regex_findall('"--jobs-file", "(.+)/jobs[.]yml"')
     | first | default(scheduled_renewal_config_dir) }}
__scheduled_renewal_old_state_dir: "{{ scheduled_renewal_old_settings.state_dir | default(scheduled_renewal_state_dir) }}"
__scheduled_renewal_old_metrics_dir: "{{ scheduled_renewal_old_settings.metrics_dir | default(scheduled_renewal_metrics_dir) or '' }}"
__scheduled_renewal_old_jobs: "{{ scheduled_renewal_old_settings.jobs | default(__scheduled_renewal_jobs) | list }}"
