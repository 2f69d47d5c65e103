---
# `make generated` writes the kuberevive_* options: see tests/generated_roles.py.
argument_specs:
  main:
    short_description: Repair the credentials and configuration of kubelets, and start them
    author: The Kuberevive engineers
    description:
      - Inspects the node and runs the due repairs of layer kubelet.
    options:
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
      kuberevive_renew_within:
        description:
          - Certificates that expire within this number of days are renewed.
          - 'Default: C(60).'
        type: raw
      kuberevive_allow:
        description:
          - The consents that you give.
          - 'These matter to the repairs of this entry point: C(config.connection), C(config.recreate), C(config.revert),
            C(kubelet.cgroup_outdated), C(kubelet.checkpoint_broken), C(kubelet.copy_secret_file), C(kubelet.manifest_generated),
            C(kubelet.manifest_missing), C(kubelet.upgrade_undo), C(node.end_maintenance), C(node.register), C(node.restart_kubelet),
            C(repair.apply=bridge_address), C(repair.apply=host_name), C(repair.apply=hosts_entry), C(runtime.layer_damaged),
            C(upgrade.finish), C(upgrade.go_back), C(upgrade.put_back), C(volume.wrong_disk=HOST:VOLUME).'
        type: list
        elements: str
      kuberevive_accept:
        description:
          - Known findings that start no repair and raise no alert.
        type: raw
      kuberevive_max_clock_skew:
        description:
          - Seconds by which the clock of a node may differ from that of the control machine.
        type: raw
        default: 30
      kuberevive_break_lock:
        description:
          - The name of a run that was killed while it repaired the cluster. Its lock is removed.
        type: raw
      kuberevive_backup:
        description:
          - Directory of the backups, or C(s3://BUCKET/PREFIX). Several clusters can share it. To read one particular
            backup, name its archive.
          - 'Default: C(~/kuberevive-backups).'
        type: raw
      kuberevive_backup_key:
        description:
          - File with a private key that has no passphrase.
        type: raw
      kuberevive_backup_endpoint:
        description:
          - URL of S3 storage that is not Amazon's.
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
  serving:
    short_description: Approve serving certificate requests of kubelets
    author: The Kuberevive engineers
    description:
      - Inspects the node and approves its request, if it contains only the node's own names and addresses.
    options:
      kuberevive_renew_within:
        description:
          - Certificates that expire within this number of days are renewed.
          - 'Default: C(60).'
        type: raw
      kuberevive_allow:
        description:
          - The consents that you give.
          - 'These matter to the repairs of this entry point: C(node.end_maintenance), C(node.register), C(node.restart_kubelet),
            C(volume.wrong_disk=HOST:VOLUME).'
        type: list
        elements: str
      kuberevive_accept:
        description:
          - Known findings that start no repair and raise no alert.
        type: raw
      kuberevive_max_clock_skew:
        description:
          - Seconds by which the clock of a node may differ from that of the control machine.
        type: raw
        default: 30
      kuberevive_break_lock:
        description:
          - The name of a run that was killed while it repaired the cluster. Its lock is removed.
        type: raw
      kuberevive_backup:
        description:
          - Directory of the backups, or C(s3://BUCKET/PREFIX). Several clusters can share it. To read one particular
            backup, name its archive.
          - 'Default: C(~/kuberevive-backups).'
        type: raw
      kuberevive_backup_key:
        description:
          - File with a private key that has no passphrase.
        type: raw
      kuberevive_backup_endpoint:
        description:
          - URL of S3 storage that is not Amazon's.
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
