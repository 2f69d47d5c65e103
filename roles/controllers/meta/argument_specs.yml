---
# `make generated` writes the kuberevive_* options: see tests/generated_roles.py.
argument_specs:
  main:
    short_description: Restart controller managers and schedulers that the API server rejects
    author: The Kuberevive engineers
    description:
      - Inspects the node and runs the due repairs of layer controllers.
      - C(kuberevive_fence_command) is, for each host, a command that tells whether its machine has power.
    options:
      kuberevive_allow:
        description:
          - The consents that you give.
          - 'These matter to the repairs of this entry point: C(addon.missing), C(addon.proxy_server_unreachable),
            C(addon.repair_unfinished), C(addon.replace_pods), C(config.revert), C(etcd.start_empty), C(host.addresses_move),
            C(host.gone=HOST), C(host.trial_take_back), C(network.delete_pod), C(network.pod_resolver_outdated),
            C(network.replace_pods), C(node.end_maintenance), C(node.end_pods), C(node.free_pods=HOST), C(node.gone=HOST),
            C(node.is_off=HOST), C(node.register), C(node.restart_kubelet), C(node.volume_stuck), C(object.change=OBJECT),
            C(pki.stored_token_rejected), C(repair.apply=stalled_restart), C(upgrade.put_back), C(volume.wrong_disk=HOST:VOLUME),
            C(workload.pod_failed).'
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
