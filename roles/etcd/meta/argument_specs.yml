---
# `make generated` writes the kuberevive_* options: see tests/generated_roles.py.
argument_specs:
  main:
    short_description: Replace lost etcd members, one at a time
    author: The Kuberevive engineers
    description:
      - Inspects the control plane nodes and runs the due etcd repairs on this node. The play must be serial.
    options:
      kuberevive_etcd_remove_members:
        description:
          - The only dead members that are removed from etcd, by name, ID or host. If it is empty, all dead ones.
        type: list
        elements: str
      kuberevive_etcd_compare:
        description:
          - Whether the data of the etcd members is compared however large it is, even if no member was started
            within the last day.
          - 'Default: C(false).'
        type: raw
      kuberevive_etcd_snapshot:
        description:
          - Path of a snapshot on a control plane node. It is restored, with your consent, if no member has usable
            data or if you run C(restore-etcd.yml).
          - 'Default: searched in the usual directories.'
        type: raw
      kuberevive_fresh_snapshot:
        description:
          - Path of an etcd snapshot of the last ten minutes. A repair that must first save etcd's data uses it,
            and needs no room for a new one.
        type: raw
      kuberevive_allow:
        description:
          - The consents that you give.
          - 'These matter to the repairs of this entry point: C(backup.restore=TIME), C(config.revert), C(etcd.claims_emptied),
            C(etcd.data_corrupt), C(etcd.data_dir_empty), C(etcd.member_data_lost), C(etcd.member_stale_entry),
            C(etcd.objects_unprotected), C(etcd.pods_unseen), C(etcd.primary_outdated), C(etcd.quorum_restore=HOST),
            C(etcd.quota_raise), C(etcd.snapshot_damaged), C(etcd.snapshot_foreign), C(etcd.snapshot_restore=HOST:PATH),
            C(etcd.start_empty), C(host.gone=HOST), C(node.end_maintenance), C(node.register), C(node.restart_kubelet),
            C(pki.ca_renew_same_key), C(pki.new_keys), C(upgrade.put_back), C(volume.wrong_disk=HOST:VOLUME).'
        type: list
        elements: str
        default: []
      kuberevive_accept:
        description:
          - Known findings that start no repair and raise no alert.
        type: raw
      kuberevive_max_clock_skew:
        description:
          - Seconds by which the clock of a node may differ from that of the control machine.
          - 'Default: C(30).'
        type: raw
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
  hold:
    short_description: Keep etcd members that lost their data from starting
    author: The Kuberevive engineers
    options:
      kuberevive_etcd_compare:
        description:
          - Whether the data of the etcd members is compared however large it is, even if no member was started
            within the last day.
          - 'Default: C(false).'
        type: raw
      kuberevive_etcd_snapshot:
        description:
          - Path of a snapshot on a control plane node. It is restored, with your consent, if no member has usable
            data or if you run C(restore-etcd.yml).
          - 'Default: searched in the usual directories.'
        type: raw
      kuberevive_fresh_snapshot:
        description:
          - Path of an etcd snapshot of the last ten minutes. A repair that must first save etcd's data uses it,
            and needs no room for a new one.
        type: raw
      kuberevive_allow:
        description:
          - The consents that you give.
          - 'These matter to the repairs of this entry point: C(etcd.data_inconsistent=HOST), C(etcd.data_not_kept),
            C(node.end_maintenance), C(node.register), C(node.restart_kubelet), C(volume.wrong_disk=HOST:VOLUME).'
        type: list
        elements: str
        default: []
      kuberevive_accept:
        description:
          - Known findings that start no repair and raise no alert.
        type: raw
      kuberevive_max_clock_skew:
        description:
          - Seconds by which the clock of a node may differ from that of the control machine.
          - 'Default: C(30).'
        type: raw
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
