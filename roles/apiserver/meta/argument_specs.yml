---
# `make generated` writes the kuberevive_* options: see tests/generated_roles.py.
argument_specs:
  main:
    short_description: Restart API servers that serve an old certificate, reset CrashLoopBackOff, repair probes
    author: The Kuberevive engineers
    description:
      - Inspects the node and runs the due repairs of layer apiserver.
    options:
      kuberevive_anonymous_auth:
        description:
          - Whether the repair of the API server's probes allows all anonymous requests again, instead of only those
            for health endpoints.
        type: bool
        default: false
      kuberevive_fresh_snapshot:
        description:
          - Path of an etcd snapshot of the last ten minutes. A repair that must first save etcd's data uses it,
            and needs no room for a new one.
        type: raw
      kuberevive_allow:
        description:
          - The consents that you give.
          - 'These matter to the repairs of this entry point: C(apiserver.encryption_keys_lost), C(config.revert),
            C(etcd.key_delete), C(host.gone=HOST), C(kubelet.manifest_shadowed), C(node.end_maintenance), C(node.register),
            C(node.restart_kubelet), C(pki.loaded_before_renewal), C(repair.apply=apiserver_probes), C(upgrade.put_back),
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
  upgrade:
    short_description: Finish an upgrade that has stopped
    author: The Kuberevive engineers
    description:
      - Inspects the control plane nodes, and with consent lets kubeadm go on with an upgrade that has stopped.
        Run it on one node at a time.
    options:
      kuberevive_fresh_snapshot:
        description:
          - Path of an etcd snapshot of the last ten minutes. A repair that must first save etcd's data uses it,
            and needs no room for a new one.
        type: raw
      kuberevive_allow:
        description:
          - The consents that you give.
          - 'These matter to the repairs of this entry point: C(upgrade.finish), C(upgrade.go_back).'
        type: list
        elements: str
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
  encryption:
    short_description: Install the encryption configuration that decrypts the records in etcd
    author: The Kuberevive engineers
    description:
      - Inspects the control plane nodes, tries every known key on the records, and runs the due repairs of encryption
        at rest.
    options:
      kuberevive_encryption_source:
        description:
          - The control plane node whose encryption configuration is copied, if the records in etcd prove it right.
          - 'Default: any node with the proven one.'
        type: raw
      kuberevive_fresh_snapshot:
        description:
          - Path of an etcd snapshot of the last ten minutes. A repair that must first save etcd's data uses it,
            and needs no room for a new one.
        type: raw
      kuberevive_allow:
        description:
          - The consents that you give.
          - 'These matter to the repairs of this entry point: C(apiserver.encryption_config_not_loaded), C(apiserver.encryption_flag),
            C(apiserver.encryption_keys_lost), C(apiserver.encryption_mixed_keys), C(config.revert).'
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
