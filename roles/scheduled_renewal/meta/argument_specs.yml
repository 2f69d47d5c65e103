---
argument_specs:
  inventory:
    short_description: Check that the inventory has a control machine
    author: The Kuberevive engineers
    options: {}
  main:
    short_description: Install or remove kuberevive-run, its jobs and their timers
    author: The Kuberevive engineers
    description:
      - A virtualenv of its own with pinned versions, this collection, a jobs file, a systemd service and timers, run by a user
        without rights.
      - Stores no secrets. Inventories and the SSH key are referenced by path, and never written or removed.
    options:
      scheduled_renewal_state:
        description: V(absent) removes everything except your own configuration, the state directory and the user. It needs no other option.
        type: str
        choices: [present, absent]
        default: present
      scheduled_renewal_user:
        description: User that runs the jobs; a system user without a shell.
        type: str
        default: kuberevive
      scheduled_renewal_home:
        description: Directory of the virtualenv, the collection and the command. Owned by root.
        type: str
        default: /opt/kuberevive
      scheduled_renewal_config_dir:
        description: Directory of jobs.yml and ansible.cfg, and of your inventories, SSH key and known_hosts.
        type: str
        default: /etc/kuberevive
      scheduled_renewal_state_dir:
        description: Directory of artifacts, results and locks.
        type: str
        default: /var/lib/kuberevive-run
      scheduled_renewal_python:
        description: Python interpreter of the virtualenv, 3.11 or newer. If empty, that of the distribution.
        type: str
        default: ""
      scheduled_renewal_metrics_dir:
        description:
          - Directory of node_exporter's textfile collector. If empty, no metrics are written.
          - If the user cannot write there, an access control list entry is added; owner, group and mode stay unchanged.
        type: str
        default: /var/lib/prometheus/node-exporter
      scheduled_renewal_min_free_mb:
        description: MiB that must be free for artifacts before a job starts.
        type: int
        default: 500
      scheduled_renewal_defaults:
        description: Keys that apply to all jobs.
        type: dict
        default:
          clusters_dir: clusters
          ssh_key: ssh_key
          known_hosts: known_hosts
      scheduled_renewal_jobs:
        description: Name of each job, with its keys (docs/scheduled.md).
        type: dict
        default:
          renew:
            playbook: kuberevive.cluster.renew_certificates
          diagnose:
            playbook: kuberevive.cluster.diagnose
      scheduled_renewal_timers:
        description: Schedule of each job, with C(on_calendar) and C(randomized_delay) as in systemd, or with C(at_boot).
        type: dict
        default:
          renew:
            on_calendar: weekly
            randomized_delay: 4h
      scheduled_renewal_backup:
        description: Variables of C(backup.yml), at least C(kuberevive_backup_recipients). If there are any, a daily job C(backup) is added.
        type: dict
        default: {}
      scheduled_renewal_backup_locations:
        description:
          - The directories and buckets that the clusters' settings name in C(kuberevive_backup). The role lets the jobs write there.
          - If there are any, the daily job C(backup) is added. It takes from each cluster's settings what C(scheduled_renewal_backup) does not set,
            so that variable needs no public keys then.
        type: list
        elements: str
        default: []
      scheduled_renewal_check_reboot:
        description: Whether to add a daily job C(check-reboot).
        type: bool
        default: false
      scheduled_renewal_recover_at_boot:
        description: Whether to add the job C(recover), which runs without consents whenever the control machine boots.
        type: bool
        default: false
      scheduled_renewal_hardening:
        description: Run jobs in a systemd sandbox.
        type: bool
        default: true
