"""What a healthy kubelet lacks to start its pods. Pure."""

from __future__ import annotations

import re

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.pod_needs import NamedFile
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.file_problems import FILE_PROBLEMS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node, once

__all__ = [
    "REFERENCE_PLUGINS",
    "RESOLVER_UNIT",
    "has_network_pods",
    "kubelet_says",
    "missing_files",
    "resolver_stopped",
]

RESOLVER_UNIT = "systemd-resolved"
_EMPTY = ("--token-auth-file", "--authorization-policy-file", "--cloud-config")  # may be so
# Of github.com/containernetworking/plugins: the same program serves every node of one processor.
REFERENCE_PLUGINS = frozenset(
    (
        *("bandwidth", "bridge", "dhcp", "dummy", "firewall", "host-device", "host-local", "ipvlan", "loopback"),
        *("macvlan", "portmap", "ptp", "sbr", "static", "tap", "tuning", "vlan", "vrf"),
    )
)
_WRITTEN_BY_PODS = re.compile("calico|canal|cilium|flannel|antrea|kuberouter|kindnet")  # by the name of the file


def kubelet_says(node: Node, component: str) -> tuple[str, ...]:
    """As evidence: the kubelet's last line about the static pod of that component, if it does not run."""
    said = node.kubelet.needs.error_of(component) if node.kubelet is not None else ""
    return (f"the kubelet: {said[:400]}",) if said else ()


def resolver_stopped(node: Node) -> bool:
    """Whether the missing file is one that systemd-resolved makes, which is installed and does not run.

    Whoever disabled it and wrote name servers into /etc/resolv.conf wants it to stay off.
    """
    needs = node.kubelet.needs if node.kubelet is not None else None
    unit = node.host.unit(RESOLVER_UNIT) if node.host is not None else None
    if needs is None or unit is None or unit.load != "loaded" or unit.active not in ("inactive", "failed"):
        return False
    if unit.enabled == "disabled" and needs.resolver_instead:
        return False
    return needs.resolver_state in ("missing", "dangling") and any(
        "/run/systemd/resolve/" in path for path in (needs.resolver, needs.resolver_link)
    )


def missing_files(node: Node) -> tuple[NamedFile, ...]:
    """Files that the control plane of this node is configured to read, and cannot."""
    files = node.kubelet.needs.files if node.kubelet is not None else ()
    return tuple(
        each
        for each in files
        if each.file.state in FILE_PROBLEMS and (each.file.state != "empty" or each.flag not in _EMPTY)
    )


@once
def has_network_pods(cluster: Cluster) -> bool:
    """Whether pods install the network plugin, according to its configuration on any node."""
    needs = (n.kubelet.needs for n in cluster.nodes if n.kubelet is not None)
    return any(_WRITTEN_BY_PODS.search(each.network_config) or set(each.plugins) - REFERENCE_PLUGINS for each in needs)
