---
# present: install and schedule; absent: remove everything except your own files (listed in README.md).
scheduled_renewal_state: present
# User that runs the jobs; a system user without a shell.
scheduled_renewal_user: kuberevive
# Code: virtualenv, collection, command. Owned by root.
scheduled_renewal_home: /opt/kuberevive
# jobs.yml, ansible.cfg, and your own files: inventories, SSH key, known_hosts.
scheduled_renewal_config_dir: /etc/kuberevive
# Artifacts, results, locks. Home directory of the user, mode 0700.
scheduled_renewal_state_dir: /var/lib/kuberevive-run
# Python interpreter of the virtualenv, 3.11 or newer; empty: that of the distribution, see vars/.
scheduled_renewal_python: ""
# Directory of node_exporter's textfile collector; empty: no metrics.
scheduled_renewal_metrics_dir: /var/lib/prometheus/node-exporter
# MiB that must be free for artifacts before a job starts.
scheduled_renewal_min_free_mb: 500
# Keys that apply to all jobs (docs/scheduled.md). Paths are relative to the configuration directory.
scheduled_renewal_defaults:
  clusters_dir: clusters
  ssh_key: ssh_key
  known_hosts: known_hosts
# The jobs, with their keys (docs/scheduled.md).
scheduled_renewal_jobs:
  renew:
    playbook: kuberevive.cluster.renew_certificates
  diagnose:
    playbook: kuberevive.cluster.diagnose
# Schedule of each job: a systemd calendar expression and the maximum random delay, or "at_boot: true". Without a timer, you start the job.
scheduled_renewal_timers:
  renew:
    on_calendar: weekly
    randomized_delay: 4h
# Variables of backup.yml, at least kuberevive_backup_recipients. If there are any, a daily job "backup" is added (docs/backup.md).
scheduled_renewal_backup: {}
# The directories and buckets that the clusters' settings name for backups. If there are any, the job "backup" is added and uses these settings.
scheduled_renewal_backup_locations: []
# Add a daily job "check-reboot", which asks whether the nodes and the cluster would come back after a reboot (docs/reboot.md).
scheduled_renewal_check_reboot: false
# Add the job "recover", which runs without consents whenever this machine boots (docs/shutdown.md).
scheduled_renewal_recover_at_boot: false
# Run jobs in a systemd sandbox. Set to false only where namespaces are not allowed, as in some containers.
scheduled_renewal_hardening: true
