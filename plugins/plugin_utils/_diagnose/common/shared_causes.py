"""The lists of possible causes that several checks declare."""

from __future__ import annotations

__all__ = [
    "CERT_UNUSABLE",
    "CONTAINER_UNUSABLE",
    "KUBELET_CUT_OFF",
    "MEMBER_LOST",
    "NODE_NOT_READY",
    "NO_POD_STARTS",
    "NO_STATIC_PODS",
    "SHARED_KEYS_UNUSABLE",
]

# Causes that several checks share.
CONTAINER_UNUSABLE = ("runtime.image_missing", "runtime.image_damaged", "runtime.container_orphaned")
SHARED_KEYS_UNUSABLE = ("pki.ca_differs", "pki.ca_missing", "pki.shared_key_damaged")
CERT_UNUSABLE = ("pki.ca_expired", "pki.cert_expired", "pki.cert_unreadable", "pki.cert_not_yet_valid")
MEMBER_LOST = ("etcd.member_data_lost", "etcd.data_inconsistent", "etcd.data_dir_empty", "etcd.member_removed")
# What keeps a kubelet from following its pods in the API.
KUBELET_CUT_OFF = (
    "kubelet.node_reset",
    "pki.ca_differs",
    "pki.ca_copy_differs",
    "kubelet.client_cert_not_yet_valid",
    "kubelet.node_name_taken",
    "kubelet.drop_in_missing",
    "kubelet.down",
    "runtime.down",
    "kubelet.client_cert_expired",
    "kubelet.client_cert_empty",
    "kubelet.endpoint_unresolved",
    "kubelet.endpoint_unreachable",
    "host.address_changed",
    "kubelet.address_outdated",
    "kubelet.host_name_changed",
)
# What makes a node NotReady. The node still looks Ready until its lease has run out, but its health tests fail already.
NODE_NOT_READY = (
    *KUBELET_CUT_OFF,
    "kubelet.network_config_missing",
    "host.disk_full@critical",
    "host.unreachable",
    "etcd.no_space@any",
    "etcd.data_corrupt@any",
    "apiserver.admission_blocks@any",
    "rbac.bootstrap_object_missing@any",
    "network.blocked@any",
    "apiserver.not_ready",
    "apiserver.down",
    "apiserver.down@any",
    "apiserver.not_ready@any",
    "pki.ca_differs@master",
    "pki.ca_expired@master",
    "runtime.cri_not_loaded",
    "runtime.config_empty@critical",
    "host.clock_wrong",
)
# What keeps the whole control plane of a node from starting.
NO_STATIC_PODS = (
    "kubelet.down",
    "kubelet.drop_in_missing",
    "runtime.down",
    "runtime.database_corrupted",
    "host.address_changed",
    "kubelet.cgroup_driver",
    "runtime.cgroup_driver",
    "kubelet.resolver_missing",
    "node.pods_killed",
)
# What can keep the kubelet from starting any pod on the finding's node.
NO_POD_STARTS = (
    *("kubelet.resolver_missing", "kubelet.network_config_missing", "kubelet.network_plugin_missing"),
    *("kubelet.pod_addresses_exhausted", "runtime.database_corrupted", "runtime.down", *CONTAINER_UNUSABLE),
    *("kubelet.cgroup_driver", "runtime.cgroup_driver", "runtime.cri_not_loaded"),
    *("host.disk_full", "host.inodes_exhausted", "host.readonly_root"),
)
