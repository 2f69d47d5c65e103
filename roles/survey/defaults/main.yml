---
# kuberevive_* variables are shared by all roles; hence the noqa.
# Names of the consents that you give; see docs/consents.md.
kuberevive_allow: [] # noqa: var-naming[no-role-prefix]
# Directory on the control machine for report.json and certificates.json; empty: no files.
kuberevive_report_dir: "{{ lookup('ansible.builtin.env', 'PWD') }}" # noqa: var-naming[no-role-prefix]
# Whether logs are copied to that directory before the first repair of a broken cluster, and if no cause is found.
kuberevive_evidence: true # noqa: var-naming[no-role-prefix]
# Whether a diagnosis saves its facts and logs there, for kuberevive diagnose --evidence.
kuberevive_save_evidence: false # noqa: var-naming[no-role-prefix]
# Seconds to wait after repairs for the control plane to work.
kuberevive_settle_seconds: 240 # noqa: var-naming[no-role-prefix]
# All time limits are multiplied by this whole number, for slow disks, links and API servers; see docs/clusters.md.
kuberevive_time_factor: 1 # noqa: var-naming[no-role-prefix]
# Path of an etcd snapshot of the last ten minutes on a control plane node. A repair that needs one takes it instead of a new one.
kuberevive_fresh_snapshot: "" # noqa: var-naming[no-role-prefix]
# Whether test pods are run at the end, on each repaired node and, in a recovery, on a sample of the others.
kuberevive_canary_pods: true # noqa: var-naming[no-role-prefix]
# Whether the data of the etcd members is compared at any size, although none of them was started within the last day.
kuberevive_etcd_compare: false # noqa: var-naming[no-role-prefix]
# Workers that are off or not Ready on purpose. They are not inspected, repaired or reported.
kuberevive_expected_down: [] # noqa: var-naming[no-role-prefix]
# Known findings, each with code, hosts or workloads, reason and an optional last day: see docs/report.md.
kuberevive_accept: [] # noqa: var-naming[no-role-prefix]
# Workloads that must run, and URLs that must answer: see docs/applications.md.
kuberevive_required_workloads: [] # noqa: var-naming[no-role-prefix]
kuberevive_required_urls: [] # noqa: var-naming[no-role-prefix]
# With rollback.yml: repairs that are undone although the node would lack something afterwards.
kuberevive_undo: [] # noqa: var-naming[no-role-prefix]
# For how many runs a node keeps the saved files.
kuberevive_keep_runs: 10 # noqa: var-naming[no-role-prefix]
# Directory of the control machine, or s3://BUCKET/PREFIX, with the backups; to read one, also a single archive.
kuberevive_backup: "~/kuberevive-backups" # noqa: var-naming[no-role-prefix]
# URL of storage with the API of S3 that is not that of Amazon.
kuberevive_backup_endpoint: "" # noqa: var-naming[no-role-prefix]
# Public keys that a backup is encrypted for, or files that contain them.
kuberevive_backup_recipients: [] # noqa: var-naming[no-role-prefix]
# File with the private key. With it, repairs use the backup as one more source.
kuberevive_backup_key: "" # noqa: var-naming[no-role-prefix]
# Whether a repair stops if it has no backup.
kuberevive_backup_needed: false # noqa: var-naming[no-role-prefix]
# Whether a backup includes the images of the control plane.
kuberevive_backup_images: false # noqa: var-naming[no-role-prefix]
# Of so many days with a proven backup, the last one is kept.
kuberevive_backup_keep_days: 7 # noqa: var-naming[no-role-prefix]
# Of so many weeks with a proven backup, the last one is kept.
kuberevive_backup_keep_weeks: 4 # noqa: var-naming[no-role-prefix]
# Id of another run that was killed while it repaired the cluster: its lock is removed.
kuberevive_break_lock: "" # noqa: var-naming[no-role-prefix]
# Seconds for which an inspection can be reused, except what a step may have changed.
# --check changes nothing, so it can reuse it for longer.
survey_max_age: "{{ ansible_check_mode | ternary(300, 10) }}"
# Whether the entry point verify writes certificates.json next to report.json.
survey_leaves_calendar: false
# The file that the entry point kubeconfig writes.
kuberevive_kubeconfig: "" # noqa: var-naming[no-role-prefix]
# The file that the entry point members_inventory writes.
kuberevive_inventory: "{{ lookup('ansible.builtin.env', 'PWD') }}/inventory/my.yml" # noqa: var-naming[no-role-prefix]
# With make-inventory.yml: the file for the host keys of nodes that are not known yet. They are accepted as they are shown now.
kuberevive_known_hosts: "" # noqa: var-naming[no-role-prefix]
