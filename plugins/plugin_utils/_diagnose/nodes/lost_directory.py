"""A control plane node whose /etc/kubernetes was deleted, while the rest of the machine is intact. Pure."""

from __future__ import annotations

from ..._inspect.text.paths import is_inside
from ...model import Cluster, Node
from ..common.node_gates import is_blank
from ..pki.identity import ca_of

__all__ = ["ca_key_holders", "has_lost_directory"]


def has_lost_directory(node: Node) -> bool:
    """Return whether a master has no CA, no certificate or kubeconfig of a component, and no API server's manifest."""
    kubelet, api = node.kubelet, node.apiserver
    if not node.is_master or kubelet is None or api is None or node.pki is None or is_blank(node):
        return False
    if api.manifest is not None or api.unit or kubelet.ca is None or kubelet.ca.state != "missing":
        return False
    return not any(each.state == "ok" and is_inside(each.path, node.layout.conf_dir) for each in node.pki.certs)


def ca_key_holders(cluster: Cluster) -> list[str] | None:
    """Return the masters that have the key of the cluster's CA, or None if only an unread one may have it."""
    found = [each.name for each in cluster.masters if (ca := ca_of(each, "ca")) and ca.key_state in ("ok", "unknown")]
    is_unread = any(each.is_master and each.pki is None for each in (*cluster.masters, *cluster.unseen))
    return None if is_unread and not found else found
