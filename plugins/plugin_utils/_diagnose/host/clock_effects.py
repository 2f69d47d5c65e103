"""The failures that a wrong clock explains: by that clock, the cluster's certificates are not valid. Pure."""

from __future__ import annotations

from datetime import timedelta

from ...model import Cluster, Finding, Node, once
from ..common.failure_rules import matching
from ..common.node_gates import max_skew

__all__ = ["wrong_clock_behind"]

# Findings that only say that TLS connections of a node fail, or that nothing answers.
_OF_A_NODE = ("kubelet.down", "kubelet.endpoint_unreachable", "etcd.member_unreachable", "etcd.quorum_lost")
_OF_THE_API = (
    *("apiserver.down", "apiserver.not_ready", "apiserver.canary_failed", "controllers.down"),
    *("controllers.lease_stale", "node.not_ready", "node.logs_unavailable", "node.canary_failed"),
)


def wrong_clock_behind(finding: Finding, cluster: Cluster) -> str:
    """Return the id of the finding about the clock that explains this finding, or ""."""
    is_said = finding.code != "host.clock_wrong" and bool(matching(finding.observed, "not_yet_valid"))
    if not is_said and finding.code not in (*_OF_A_NODE, *_OF_THE_API):
        return ""
    rejecting = _rejecting(cluster)
    # Every node needs the control plane, but only if none of its nodes accepts the certificates are all cut off.
    plane = [node.name for node in cluster.control_plane if node.name in rejecting]
    is_shared = is_said or finding.code == "etcd.quorum_lost" or len(plane) == len(cluster.control_plane)
    host = finding.host if finding.host in rejecting else next(iter(plane), "") if is_shared else ""
    return f"host.clock_wrong@{host}" if host else ""


@once
def _rejecting(cluster: Cluster) -> frozenset[str]:
    """Return the hosts by whose wrong clock a certificate of the control plane is invalid, although it is valid now."""
    certs = (cert for node in cluster.control_plane if node.pki for cert in node.pki.certs if cert.kind == "pair")
    dates = [(c.not_before, c.not_after) for c in certs if c.not_before and c.not_after]
    valid = [(first, last) for first, last in dates if first <= cluster.now <= last]

    def rejects(node: Node) -> bool:
        own = cluster.now + timedelta(seconds=node.clock_skew or 0)
        return abs(node.clock_skew or 0) > max_skew(cluster) and any(not first <= own <= last for first, last in valid)

    return frozenset(node.name for node in cluster.hosts if node.host is not None and rejects(node))
