"""Whether a kubelet's kubeadm-flags.env is damaged. Pure."""

from __future__ import annotations

from ..._inspect.kubelet.kubelet import KubeletFacts
from ...model import Cluster, Node, facts_of, once
from ..views.leases import kubelet_version

__all__ = ["has_cut_flags", "has_damaged_flags"]


def has_cut_flags(kubelet: KubeletFacts) -> bool:
    """Return whether kubeadm-flags.env is cut off, maybe in the middle of a flag."""
    return kubelet.flags_env is not None and kubelet.flags_env.state == "torn"


def has_damaged_flags(node: Node, cluster: Cluster) -> bool:
    """Return whether kubeadm-flags.env is cut off, or lost while a peer of the same or an unknown version has one."""
    own = facts_of(node, KubeletFacts)
    if own.flags_env is None or own.flags_env.usable:
        return False
    return has_cut_flags(own) or bool({kubelet_version(node, cluster), ""} & _versions_with_flags(cluster))


@once
def _versions_with_flags(cluster: Cluster) -> frozenset[str]:
    """Return the kubelet versions of the nodes that have a usable kubeadm-flags.env."""
    nodes = (n for n in cluster.nodes if n.kubelet and n.kubelet.flags_env and n.kubelet.flags_env.usable)
    return frozenset(kubelet_version(n, cluster) for n in nodes)
