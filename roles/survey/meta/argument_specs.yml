---
# `make generated` writes the kuberevive_* options: see tests/generated_roles.py.
argument_specs:
  main:
    short_description: Inspect every node, plan the repairs, and create the groups of hosts to repair
    author: The Kuberevive engineers
    options: &id001
      kuberevive_allow: &id002
        description: Names of the consents that you give.
        type: list
        elements: str
        default: []
      kuberevive_report_dir: &id003
        description: Directory on the control machine for C(report.json) and C(certificates.json). If empty, no
          files are written.
        type: str
        default: '{{ lookup(''ansible.builtin.env'', ''PWD'') }}'
      kuberevive_evidence: &id004
        description: Whether logs are copied to that directory before the first repair of a broken cluster, and
          if no cause is found.
        type: bool
        default: true
      kuberevive_save_evidence: &id005
        description: Whether a diagnosis saves its facts and logs there, for kuberevive diagnose --evidence.
        type: bool
        default: false
      kuberevive_settle_seconds: &id006
        description: Seconds to wait after repairs for the control plane to work.
        type: raw
        default: 240
      kuberevive_boot_seconds: &id007
        description: Seconds after the last boot of a node for which a recovery waits for the other machines. Without
          it, 600 after a shutdown, and else 0.
        type: raw
      kuberevive_time_factor: &id008
        description: All time limits are multiplied by this whole number, for slow disks, links and API servers.
        type: int
        default: 1
      kuberevive_fresh_snapshot: &id009
        description: Path of an etcd snapshot of the last ten minutes on a control plane node. A repair that needs
          one takes it instead of a new one.
        type: str
        default: ''
      kuberevive_canary_pods: &id010
        description: Whether test pods are run at the end, on each repaired node and, in a recovery, on a sample
          of the others.
        type: bool
        default: true
      kuberevive_etcd_compare: &id011
        description: Whether the data of the etcd members is compared at any size, although none was started within
          the last day.
        type: bool
        default: false
      kuberevive_control_plane_groups: &id012
        description: Groups of the inventory with the control plane nodes, if their names are not usual ones.
        type: list
        elements: str
      kuberevive_worker_groups: &id013
        description: Groups of the inventory with the workers, if their names are not usual ones.
        type: list
        elements: str
      kuberevive_etcd_groups: &id014
        description: Groups of the inventory with the members of etcd, if their names are not usual ones.
        type: list
        elements: str
      kuberevive_accept: &id015
        description: Known findings, each with code, hosts or workloads, reason and an optional last day (until).
          They start no repair and raise no alert.
        type: list
        elements: dict
        default: []
      kuberevive_required_workloads: &id016
        description: Workloads that must run, whoever is at fault, as KIND/NAMESPACE/NAME or NAMESPACE/NAME.
        type: list
        elements: str
        default: []
      kuberevive_required_urls: &id017
        description: URLs that must answer with success. They are requested from the machine that runs the playbooks.
        type: list
        elements: str
        default: []
      kuberevive_expected_down: &id018
        description: Workers that are off or not Ready on purpose. They are not inspected, repaired or reported.
        type: list
        elements: str
        default: []
      kuberevive_backup: &id019
        description: Directory of the control machine, or s3://BUCKET/PREFIX, with the backups; to read one, also
          a single archive.
        type: str
        default: ~/kuberevive-backups
      kuberevive_backup_endpoint: &id020
        description: URL of storage with the API of S3 that is not that of Amazon.
        type: str
        default: ''
      kuberevive_backup_recipients: &id021
        description: Public keys that a backup is encrypted for, or files that contain them.
        type: raw
        default: []
      kuberevive_backup_key: &id022
        description: File with the private key. With it, repairs use the backup as one more source.
        type: str
        default: ''
      kuberevive_backup_needed: &id023
        description: Whether a repair stops if it has no backup.
        type: bool
        default: false
      kuberevive_backup_images: &id024
        description: Whether a backup includes the images of the control plane.
        type: bool
        default: false
      kuberevive_backup_keep_days: &id025
        description: Of so many days with a proven backup, the last one is kept.
        type: raw
        default: 7
      kuberevive_backup_keep_weeks: &id026
        description: Of so many weeks with a proven backup, the last one is kept.
        type: raw
        default: 4
      kuberevive_keep_runs: &id027
        description: Number of runs whose saved files a node keeps. They take at most 2 GiB and a tenth of the disk.
        type: int
        default: 10
      kuberevive_break_lock: &id028
        description: Id of another run that was killed while it repaired the cluster. Its lock is removed.
        type: str
        default: ''
      kuberevive_max_clock_skew:
        description:
          - Seconds by which the clock of a node may differ from that of the control machine.
          - 'Default: C(30).'
        type: raw
      kuberevive_pki_dir:
        description:
          - Paths on a node. Set one for a host only if the path that was found is wrong.
          - 'Default: read from each node.'
        type: raw
      kuberevive_manifests_dir:
        description:
          - Paths on a node. Set one for a host only if the path that was found is wrong.
          - 'Default: read from each node.'
        type: raw
      kuberevive_kubelet_config:
        description:
          - Paths on a node. Set one for a host only if the path that was found is wrong.
          - 'Default: read from each node.'
        type: raw
      kuberevive_kubelet_kubeconfig:
        description:
          - Paths on a node. Set one for a host only if the path that was found is wrong.
          - 'Default: read from each node.'
        type: raw
      kuberevive_runtime_socket:
        description:
          - Paths on a node. Set one for a host only if the path that was found is wrong.
          - 'Default: read from each node.'
        type: raw
      kuberevive_etcd_snapshot:
        description:
          - Path of a snapshot on a control plane node. It is restored, with your consent, if no member has usable
            data or if you run C(restore-etcd.yml).
          - 'Default: searched in the usual directories.'
        type: raw
      kuberevive_anonymous_auth:
        description:
          - Whether the repair of the API server's probes allows all anonymous requests again, instead of only those
            for health endpoints.
          - 'Default: C(false).'
        type: raw
      kuberevive_renew_within:
        description:
          - Certificates that expire within this number of days are renewed.
          - 'Default: C(60).'
        type: raw
      kuberevive_renew_all:
        description:
          - Whether all other certificates are renewed, too.
          - 'Default: C(false).'
        type: raw
      kuberevive_renew_certificates:
        description:
          - The only certificates that are renewed, such as C(apiserver) or C(admin.conf). If it is empty, all that
            are due.
        type: list
        elements: str
      kuberevive_encryption_source:
        description:
          - The control plane node whose encryption configuration is copied, if the records in etcd prove it right.
          - 'Default: any node with the proven one.'
        type: raw
      kuberevive_etcd_remove_members:
        description:
          - The only dead members that are removed from etcd, by name, ID or host. If it is empty, all dead ones.
        type: list
        elements: str
      kuberevive_kubelet_new_key:
        description:
          - Whether a kubelet whose credential is repaired gets a new key, even if it has an older certificate that
            is still valid.
          - 'Default: C(false).'
        type: raw
      kuberevive_kubelet_server:
        description:
          - The API server that a recreated kubelet.conf names, as a URL or as a control plane node.
          - 'Default: that of another node.'
        type: raw
      kuberevive_rbac_objects:
        description:
          - The only roles, bindings and ConfigMaps of kubeadm that are recreated. If it is empty, all missing ones.
        type: list
        elements: str
    description:
      - C(kuberevive_checks) has your own checks. C(kuberevive_fence_command) tells whether a host is off.
  inventory:
    short_description: Validate the inventory and the variables of the run, once and on the control machine
    author: The Kuberevive engineers
    options: *id001
  diagnose:
    short_description: Report what is wrong; fail if something is critical or a vital check has no result
    author: The Kuberevive engineers
    options: *id001
  reboot:
    short_description: Report what would not come back after a reboot; fail if something would not, or that could
      not be told
    author: The Kuberevive engineers
    options: *id001
  backup:
    short_description: Make an encrypted backup of the cluster, and prove it
    author: The Kuberevive engineers
    options: *id001
  backup_list:
    short_description: List the backups
    author: The Kuberevive engineers
    options: *id001
  backup_verify:
    short_description: Read a backup to its end, and repeat its test restore
    author: The Kuberevive engineers
    options: *id001
  canary:
    short_description: Create and delete test objects, and a pod on each node; a later diagnosis reports the results
    author: The Kuberevive engineers
    options: *id001
  verify:
    short_description: Verify the state of the cluster; fail if something critical is left or a vital check has
      no result
    author: The Kuberevive engineers
    options:
      kuberevive_allow: *id002
      kuberevive_report_dir: *id003
      kuberevive_evidence: *id004
      kuberevive_save_evidence: *id005
      kuberevive_settle_seconds: *id006
      kuberevive_boot_seconds: *id007
      kuberevive_time_factor: *id008
      kuberevive_fresh_snapshot: *id009
      kuberevive_canary_pods: *id010
      kuberevive_etcd_compare: *id011
      kuberevive_control_plane_groups: *id012
      kuberevive_worker_groups: *id013
      kuberevive_etcd_groups: *id014
      kuberevive_accept: *id015
      kuberevive_required_workloads: *id016
      kuberevive_required_urls: *id017
      kuberevive_expected_down: *id018
      kuberevive_backup: *id019
      kuberevive_backup_endpoint: *id020
      kuberevive_backup_recipients: *id021
      kuberevive_backup_key: *id022
      kuberevive_backup_needed: *id023
      kuberevive_backup_images: *id024
      kuberevive_backup_keep_days: *id025
      kuberevive_backup_keep_weeks: *id026
      kuberevive_keep_runs: *id027
      kuberevive_break_lock: *id028
      survey_leaves_calendar:
        description: Whether to write C(certificates.json) next to C(report.json).
        type: bool
        default: false
  certificates:
    short_description: Report every certificate of every node by expiry date; fail if one is not valid
    author: The Kuberevive engineers
    options:
      kuberevive_allow:
        description: Names of the consents that you give. Not used here, since nothing is repaired.
        type: list
        elements: str
        default: []
      kuberevive_report_dir:
        description: Directory on the control machine for C(certificates.json) and C(certificates.csv). If empty,
          no files are written.
        type: str
        default: '{{ lookup(''ansible.builtin.env'', ''PWD'') }}'
      kuberevive_renew_within:
        description: Certificates that expire within this number of days have the state C(near), and C(renew-certificates.yml)
          renews them.
        type: raw
  members:
    short_description: Inspect nodes, and add those that they know to a group
    author: The Kuberevive engineers
    options:
      survey_group:
        description: The group for the nodes that were not inspected yet.
        type: str
        required: true
      kuberevive_known_hosts:
        description: The file for the host keys of nodes that are not known yet. If empty, these nodes are not logged
          in to.
        type: str
        default: ''
  members_inventory:
    short_description: Write an inventory of the nodes that were found
    author: The Kuberevive engineers
    options:
      kuberevive_inventory:
        description: The file to write. An existing file is never overwritten.
        type: str
        default: '{{ lookup(''ansible.builtin.env'', ''PWD'') }}/inventory/my.yml'
  evidence:
    short_description: Copy logs and facts of the nodes to one archive on the control machine
    author: The Kuberevive engineers
    options:
      kuberevive_report_dir:
        description: Directory on the control machine for the archive.
        type: str
        default: '{{ lookup(''ansible.builtin.env'', ''PWD'') }}'
  runs:
    short_description: List the runs that changed the nodes
    author: The Kuberevive engineers
    options: {}
  undo_plan:
    short_description: List what a run changed and which changes can be undone
    author: The Kuberevive engineers
    options: &id029
      kuberevive_run:
        description: Id of the run, as C(runs.yml) lists it.
        type: str
        required: true
      kuberevive_undo:
        description: Names of repairs that are undone although the node would lack something afterwards.
        type: list
        elements: str
        default: []
  undo:
    short_description: Undo what a run changed on a node
    author: The Kuberevive engineers
    options: *id029
  kubeconfig:
    short_description: Copy an administrator's kubeconfig to the control machine
    author: The Kuberevive engineers
    options:
      kuberevive_kubeconfig:
        description: The file to write, for example with -e kuberevive_kubeconfig=~/.kube/production
        type: str
        default: ''
  repair:
    short_description: Inspect the nodes again and run the due steps of some phases
    author: The Kuberevive engineers
    options: &id030
      survey_phases:
        description: The phases to run.
        type: list
        elements: str
        required: true
      survey_max_age:
        description: Seconds for which an inspection can be reused, except what a step may have changed.
        type: float
        default: '{{ ansible_check_mode | ternary(300, 10) }}'
  layer:
    short_description: Inspect the nodes again and return the due steps of some phases
    author: The Kuberevive engineers
    options: *id030
