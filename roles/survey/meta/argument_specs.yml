---
argument_specs:
  main:
    short_description: Inspect every node, plan the repairs, and create the groups of hosts to repair
    author: The Kuberevive engineers
    options: &survey_options
      kuberevive_allow:
        description: Names of the consents that you give.
        type: list
        elements: str
        default: []
      kuberevive_report_dir:
        description: Directory on the control machine for C(report.json) and C(certificates.json). If empty, no files are written.
        type: str
        default: "{{ lookup('ansible.builtin.env', 'PWD') }}"
      kuberevive_evidence:
        description: Whether logs are copied to that directory before the first repair of a broken cluster, and if no cause is found.
        type: bool
        default: true
      kuberevive_save_evidence:
        description: Whether a diagnosis saves its facts and logs there, for kuberevive diagnose --evidence.
        type: bool
        default: false
      kuberevive_settle_seconds:
        description: Seconds to wait after repairs for the control plane to work.
        type: raw # a number, with or without a unit
        default: 240
      kuberevive_boot_seconds:
        description: Seconds after the last boot of a node for which a recovery waits for the other machines. Without it, 600 after a shutdown, and else 0.
        type: raw # a number, with or without a unit
      kuberevive_time_factor:
        description: All time limits are multiplied by this whole number, for slow disks, links and API servers.
        type: int
        default: 1
      kuberevive_fresh_snapshot:
        description: Path of an etcd snapshot of the last ten minutes on a control plane node. A repair that needs one takes it instead of a new one.
        type: str
        default: ""
      kuberevive_canary_pods:
        description: Whether test pods are run at the end, on each repaired node and, in a recovery, on a sample of the others.
        type: bool
        default: true
      kuberevive_etcd_compare:
        description: Whether the data of the etcd members is compared at any size, although none was started within the last day.
        type: bool
        default: false
      kuberevive_control_plane_groups:
        description: Groups of the inventory with the control plane nodes, if their names are not usual ones.
        type: list
        elements: str
      kuberevive_worker_groups:
        description: Groups of the inventory with the workers, if their names are not usual ones.
        type: list
        elements: str
      kuberevive_etcd_groups:
        description: Groups of the inventory with the members of etcd, if their names are not usual ones.
        type: list
        elements: str
      kuberevive_accept:
        description: Known findings, each with code, hosts or workloads, reason and an optional last day (until). They start no repair and raise no alert.
        type: list
        elements: dict
        default: []
      kuberevive_required_workloads:
        description: Workloads that must run, whoever is at fault, as KIND/NAMESPACE/NAME or NAMESPACE/NAME.
        type: list
        elements: str
        default: []
      kuberevive_required_urls:
        description: URLs that must answer with success. They are requested from the machine that runs the playbooks.
        type: list
        elements: str
        default: []
      kuberevive_expected_down:
        description: Workers that are off or not Ready on purpose. They are not inspected, repaired or reported.
        type: list
        elements: str
        default: []
      kuberevive_backup:
        description: Directory of the control machine, or s3://BUCKET/PREFIX, with the backups; to read one, also a single archive.
        type: str
        default: "~/kuberevive-backups"
      kuberevive_backup_endpoint:
        description: URL of storage with the API of S3 that is not that of Amazon.
        type: str
        default: ""
      kuberevive_backup_recipients:
        description: Public keys that a backup is encrypted for, or files that contain them.
        type: raw
        default: []
      kuberevive_backup_key:
        description: File with the private key. With it, repairs use the backup as one more source.
        type: str
        default: ""
      kuberevive_backup_needed:
        description: Whether a repair stops if it has no backup.
        type: bool
        default: false
      kuberevive_backup_images:
        description: Whether a backup includes the images of the control plane.
        type: bool
        default: false
      kuberevive_backup_keep_days:
        description: Of so many days with a proven backup, the last one is kept.
        type: raw
        default: 7
      kuberevive_backup_keep_weeks:
        description: Of so many weeks with a proven backup, the last one is kept.
        type: raw
        default: 4
      kuberevive_keep_runs:
        description: Number of runs whose saved files a node keeps. They take at most 2 GiB and a tenth of the disk.
        type: int
        default: 10
      kuberevive_break_lock:
        description: Id of another run that was killed while it repaired the cluster. Its lock is removed.
        type: str
        default: ""
  inventory:
    short_description: Validate the inventory and the variables of the run, once and on the control machine
    author: The Kuberevive engineers
    options: *survey_options
  diagnose:
    short_description: Report what is wrong; fail if something is critical or a vital check has no result
    author: The Kuberevive engineers
    options: *survey_options
  reboot:
    short_description: Report what would not come back after a reboot; fail if something would not, or that could not be told
    author: The Kuberevive engineers
    options: *survey_options
  backup:
    short_description: Make an encrypted backup of the cluster, and prove it
    author: The Kuberevive engineers
    options: *survey_options
  backup_list:
    short_description: List the backups
    author: The Kuberevive engineers
    options: *survey_options
  backup_verify:
    short_description: Read a backup to its end, and repeat its test restore
    author: The Kuberevive engineers
    options: *survey_options
  canary:
    short_description: Create and delete test objects, and a pod on each node; a later diagnosis reports the results
    author: The Kuberevive engineers
    options: *survey_options
  verify:
    short_description: Verify the state of the cluster; fail if something critical is left or a vital check has no result
    author: The Kuberevive engineers
    options:
      <<: *survey_options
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
        description: Directory on the control machine for C(certificates.json) and C(certificates.csv). If empty, no files are written.
        type: str
        default: "{{ lookup('ansible.builtin.env', 'PWD') }}"
      kuberevive_renew_within:
        description: Certificates that expire within this number of days have the state C(near), and C(renew-certificates.yml) renews them.
        type: raw # a number, with or without a unit
  members:
    short_description: Inspect nodes, and add those that they know to a group
    author: The Kuberevive engineers
    options:
      survey_group:
        description: The group for the nodes that were not inspected yet.
        type: str
        required: true
      kuberevive_known_hosts:
        description: The file for the host keys of nodes that are not known yet. If empty, these nodes are not logged in to.
        type: str
        default: ""
  members_inventory:
    short_description: Write an inventory of the nodes that were found
    author: The Kuberevive engineers
    options:
      kuberevive_inventory:
        description: The file to write. An existing file is never overwritten.
        type: str
        default: "{{ lookup('ansible.builtin.env', 'PWD') }}/inventory/my.yml"
  evidence:
    short_description: Copy logs and facts of the nodes to one archive on the control machine
    author: The Kuberevive engineers
    options:
      kuberevive_report_dir:
        description: Directory on the control machine for the archive.
        type: str
        default: "{{ lookup('ansible.builtin.env', 'PWD') }}"
  runs:
    short_description: List the runs that changed the nodes
    author: The Kuberevive engineers
    options: {}
  undo_plan:
    short_description: List what a run changed and which changes can be undone
    author: The Kuberevive engineers
    options: &survey_run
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
    options: *survey_run
  kubeconfig:
    short_description: Copy an administrator's kubeconfig to the control machine
    author: The Kuberevive engineers
    options:
      kuberevive_kubeconfig:
        description: "The file to write, for example with -e kuberevive_kubeconfig=~/.kube/production"
        type: str
        default: ""
  repair:
    short_description: Inspect the nodes again and run the due steps of some phases
    author: The Kuberevive engineers
    options: &survey_layer
      survey_phases:
        description: The phases to run.
        type: list
        elements: str
        required: true
      survey_max_age:
        description: Seconds for which an inspection can be reused, except what a step may have changed.
        type: float
        default: "{{ ansible_check_mode | ternary(300, 10) }}"
  layer:
    short_description: Inspect the nodes again and return the due steps of some phases
    author: The Kuberevive engineers
    options: *survey_layer
