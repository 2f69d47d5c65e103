"""The page of the manual that explains each finding."""

from __future__ import annotations

__all__ = ["RUNBOOKS", "refs_of", "section_of"]

# A page of docs/runbooks -> the codes that it is about.
RUNBOOKS = {
    "a-bad-edit": "apiserver.flag_rejected",
    "a-control-plane-node-is-gone": "node.gone etcd.member_stale_entry apiserver.etcd_server_gone",
    "a-file-system-is-not-mounted": (
        "host.mount_missing host.volume_unmounted host.volume_on_wrong_disk kubelet.start_unsafe boot.volume_lost"
    ),
    "a-list-fails": "apiserver.list_fails apiserver.record_undecodable apiserver.record_stale",
    "a-pod-stays-failed": "workload.pod_failed workload.pod_not_made",
    "a-volume-is-stuck": "kubelet.volume_stuck node.attachment_stale node.volume_unusable node.storage_driver_missing",
    "after-a-power-loss": "kubelet.down apiserver.down etcd.member_unreachable host.unit_damaged",
    "an-empty-cluster-answers": "etcd.data_dir_empty etcd.data_not_kept etcd.start_unsafe",
    "cannot-assign-requested-address": "host.address_changed kubelet.address_outdated etcd.address_outdated",
    "certificate-has-expired": (
        "pki.cert_expired pki.kubeconfig_expired pki.ca_expired pki.served_cert_stale pki.virtual_ip_lost "
        "pki.cert_near_expiry pki.renewal_asked kubelet.client_cert_near_expiry kubelet.serving_cert_near_expiry"
    ),
    "certificate-is-not-yet-valid": "host.clock_wrong pki.cert_not_yet_valid kubelet.client_cert_not_yet_valid",
    "certificate-signed-by-unknown-authority": (
        "pki.account_key_differs pki.ca_differs pki.ca_missing pki.shared_key_damaged pki.ca_copy_differs "
        "pki.cert_untrusted pki.tokens_rejected pki.keys_not_loaded pki.stored_token_rejected"
    ),
    "checkpoint-is-corrupted": "kubelet.checkpoint_broken",
    "containerd-sock-connection-refused": (
        "runtime.config_empty runtime.container_orphaned runtime.database_corrupted runtime.down runtime.cri_not_loaded"
    ),
    "coredns-crashloopbackoff": (
        "addon.dns_broken addon.failing addon.network_broken addon.proxy_broken addon.storage_broken addon.missing"
    ),
    "etc-kubernetes-was-deleted": "host.directory_lost",
    "etcd-database-is-damaged": "etcd.quorum_lost etcd.volumes_retained",
    "etcd-lost-its-quorum": "etcd.cluster_empty etcd.quorum_lost etcd.members_disagree",
    "etcdserver-corrupt-cluster": "etcd.data_corrupt etcd.data_inconsistent",
    "exec-format-error": "runtime.layer_damaged",
    "failed-calling-webhook": (
        "apiserver.admission_failing apiserver.conversion_failing apiserver.webhook_unavailable "
        "apiserver.webhook_ignored apiserver.webhook_bypassed apiserver.admission_blocks"
    ),
    "failed-to-create-pod-sandbox": (
        "network.config_wrong network.plugin_removed kubelet.named_file_missing kubelet.network_config_missing "
        "kubelet.network_plugin_missing kubelet.pods_stuck kubelet.resolver_missing runtime.image_damaged "
        "runtime.image_missing kubelet.pod_addresses_exhausted"
    ),
    "failed-to-load-kubelet-config-file": "kubelet.config_missing kubelet.node_reset",
    "forbidden-system-kube-scheduler": (
        "rbac.bootstrap_object_missing rbac.bootstrap_rules_missing rbac.autoupdate_off rbac.kubeadm_config_missing "
        "rbac.kubeadm_object_missing"
    ),
    "is-not-allowed-to-modify-node": (
        "kubelet.host_name_changed kubelet.node_name_taken node.object_missing node.role_lost"
    ),
    "kernel-errors": (
        "host.access_denied host.disk_failing host.kernel_limit host.kernel_value host.module_missing "
        "host.mount_hangs host.out_of_memory host.run_full host.table_full host.unit_limit"
    ),
    "kubelet-does-not-start-after-a-reboot": (
        "host.service_disabled kubelet.flag_rejected node.not_ready kubelet.cgroup_outdated kubelet.drop_in_missing"
    ),
    "mvcc-database-space-exceeded": "etcd.no_space",
    "no-route-to-host": "host.balancer_stopped kubelet.endpoint_unreachable network.blocked network.kubelet_blocked",
    "no-space-left-on-device": "host.disk_full host.inodes_exhausted",
    "packets-are-lost": "network.packets_lost network.service_rules_missing",
    "pods-have-no-network": "host.bridge_unfiltered host.ip_forward_off host.ipv6_forward_off node.pod_network_broken",
    "pods-stay-pending": (
        "controllers.lease_stale controllers.unauthorized node.none_schedulable node.pods_pending "
        "node.pressure_lingers node.takes_no_pods"
    ),
    "pods-stay-terminating": "node.pods_stranded node.volume_stranded node.pods_terminating node.out_of_service",
    "probe-failed-with-statuscode-401": "apiserver.probe_unauthorized apiserver.probe_misdirected",
    "proxyconnect-tcp": (
        "network.proxy_in_the_way network.hosts_line_wrong network.balancer_outdated kubelet.cluster_dns_wrong "
        "network.pod_resolver_outdated kubelet.endpoint_unresolved"
    ),
    "read-only-file-system": "host.filesystem_corrupted host.readonly_root",
    "remote-error-tls-internal-error": (
        "kubelet.serving_csr_pending kubelet.serving_csr_unexpected kubelet.serving_csr_unknown_node"
    ),
    "restore-a-snapshot-of-etcd": "etcd.restore_asked",
    "running-with-swap-on-is-not-supported": "host.swap_on",
    "static-pod-manifest-is-empty": (
        "apiserver.manifest_broken controllers.manifest_broken etcd.manifest_broken kubelet.manifest_broken "
        "kubelet.manifest_shadowed"
    ),
    "the-ca-expires": "pki.ca_copy_outdated pki.ca_expired pki.ca_near_expiry",
    "the-run-refused-or-hung": "host.run_in_progress host.shutdown_waiting host.named_twice host.trial_open",
    "tocommit-is-out-of-range": "etcd.member_data_lost etcd.member_removed etcd.replacement_unfinished",
    "unable-to-load-bootstrap-kubeconfig": (
        "kubelet.client_cert_empty kubelet.client_cert_expired kubelet.kubeconfig_missing "
        "kubelet.bootstrap_kubeconfig_missing kubelet.client_cert_untrusted kubelet.embedded_admin_credential"
    ),
    "unable-to-transform-key": (
        "apiserver.encryption_key_differs apiserver.encryption_mixed_keys apiserver.encryption_records_unreadable "
        "apiserver.encryption_config_invalid apiserver.encryption_config_missing"
    ),
    "you-must-be-logged-in-to-the-server": "pki.admin_kubeconfig_stale pki.user_kubeconfig_stale",
}


def section_of(code: str) -> str:
    """Return the part of the catalogue that has the finding: the first word of its code, as a rule."""
    prefix = code.partition(".")[0]
    return "controllers" if prefix in ("addon", "node") else prefix


def refs_of(code: str) -> tuple[str, ...]:
    """Return the paths of a finding's runbooks, or else of its section in the catalogue."""
    pages = tuple(f"docs/runbooks/{page}.md" for page, codes in RUNBOOKS.items() if code in codes.split())
    return pages or (f"docs/catalogue.md#{section_of(code).replace('controllers', 'controllers-and-nodes')}",)
