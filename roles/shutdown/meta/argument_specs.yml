---
# `make generated` writes the kuberevive_* options: see tests/generated_roles.py.
argument_specs:
  main:
    short_description: Check the next boot, make a backup, stop the cluster in order, and switch its machines off
    author: The Kuberevive engineers
    options: &id001
      kuberevive_shutdown_within:
        description: The time until all machines must be off, such as C(120s). With it, nothing is checked and no
          backup is made.
        type: raw
        default: ''
      kuberevive_shutdown_back_on:
        description: The day until which the certificates must last, as a date or a time such as C(14d).
        type: raw
        default: ''
      kuberevive_storage_namespaces:
        description: Further namespaces whose pods serve volumes.
        type: list
        elements: str
        default: []
      kuberevive_shutdown_confirm:
        description:
          - The options C(--yes) and C(--force) of a shutdown. They only count if you give them with C(-e).
          - 'Default: C(false).'
        type: raw
      kuberevive_shutdown_force:
        description:
          - The options C(--yes) and C(--force) of a shutdown. They only count if you give them with C(-e).
          - 'Default: C(false).'
        type: raw
      kuberevive_break_lock:
        description:
          - The name of a run that was killed while it repaired the cluster. Its lock is removed.
        type: raw
      kuberevive_control_plane_groups:
        description:
          - The groups of the inventory that have these roles.
          - 'Default: found by their names.'
        type: list
        elements: str
      kuberevive_worker_groups:
        description:
          - The groups of the inventory that have these roles.
          - 'Default: found by their names.'
        type: list
        elements: str
      kuberevive_etcd_groups:
        description:
          - The groups of the inventory that have these roles.
          - 'Default: found by their names.'
        type: list
        elements: str
      kuberevive_expected_down:
        description:
          - Workers that are off or not Ready on purpose. They are not inspected, repaired or reported.
        type: list
        elements: str
      kuberevive_time_factor:
        description:
          - A whole number by which all time limits are multiplied, for slow disks and networks.
          - 'Default: C(1).'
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
  inventory:
    short_description: Validate the inventory and the request, once and on the control machine
    author: The Kuberevive engineers
    options: *id001
