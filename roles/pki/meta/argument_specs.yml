---
# `make generated` writes the kuberevive_* options: see tests/generated_roles.py.
argument_specs:
  main:
    short_description: Renew certificates and refresh copies of admin.conf
    author: The Kuberevive engineers
    description:
      - Inspects the node and runs the due repairs of layer pki.
    options:
      kuberevive_renew_within:
        description:
          - Certificates that expire within this number of days are renewed.
        type: raw
        default: 60
      kuberevive_renew_all:
        description:
          - Whether all other certificates are renewed, too.
        type: bool
        default: false
      kuberevive_renew_certificates:
        description:
          - The only certificates that are renewed, such as C(apiserver) or C(admin.conf). If it is empty, all that
            are due.
        type: list
        elements: str
      kuberevive_fresh_snapshot:
        description:
          - Path of an etcd snapshot of the last ten minutes. A repair that must first save etcd's data uses it,
            and needs no room for a new one.
        type: raw
      kuberevive_allow:
        description:
          - The consents that you give.
          - 'These matter to the repairs of this entry point: C(pki.admin_conf_missing), C(pki.user_kubeconfig).'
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
  identity:
    short_description: Restore the CAs and service account keys of the cluster
    author: The Kuberevive engineers
    description:
      - Inspects the node and runs the due repairs of phase pki_identity. The roles of the components restart them
        afterwards.
    options:
      kuberevive_fresh_snapshot:
        description:
          - Path of an etcd snapshot of the last ten minutes. A repair that must first save etcd's data uses it,
            and needs no room for a new one.
        type: raw
      kuberevive_allow:
        description:
          - The consents that you give.
          - 'These matter to the repairs of this entry point: C(pki.ca_renew_same_key), C(pki.keys_from=HOST), C(pki.new_keys),
            C(pki.old_keys).'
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
  trust:
    short_description: Give all nodes the current CA certificates
    author: The Kuberevive engineers
    description:
      - Inspects the node and runs the due repairs of phase pki_trust. The roles of the components restart them
        afterwards.
    options:
      kuberevive_fresh_snapshot:
        description:
          - Path of an etcd snapshot of the last ten minutes. A repair that must first save etcd's data uses it,
            and needs no room for a new one.
        type: raw
      kuberevive_allow:
        description:
          - The consents that you give.
          - 'These matter to the repairs of this entry point: C(host.address_move=HOST:ADDRESS), C(host.addresses_move),
            C(node.end_maintenance), C(node.register), C(node.restart_kubelet), C(pki.ca_renew_same_key), C(volume.wrong_disk=HOST:VOLUME).'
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
