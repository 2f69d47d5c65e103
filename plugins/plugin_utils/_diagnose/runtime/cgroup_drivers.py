"""Whether the kubelet and the container runtime have different cgroup drivers, and which one is right. Pure."""

from __future__ import annotations

from collections import Counter

from ..._inspect.kubelet.kubelet import KubeletFacts
from ...model import Cluster, Node, facts_of, once
from ..edits.failure_rules import matching

__all__ = ["CGROUPFS", "SYSTEMD", "no_slice_errors", "right_driver"]

SYSTEMD, CGROUPFS = "systemd", "cgroupfs"


def no_slice_errors(kubelet: KubeletFacts) -> list[str]:
    """Return the errors with which a runtime with the driver systemd rejects the cgroups of a kubelet with cgroupfs."""
    return list(matching((*kubelet.needs.errors, *kubelet.needs.stuck), "cgroup_is_no_slice"))


def right_driver(node: Node, cluster: Cluster) -> str:
    """Return the driver that both the kubelet and the runtime of a node with a mismatch should have.

    That is the one of most working nodes with the same version of cgroups, because kubeadm gives all kubelets the same.
    Without such nodes it is systemd, unless the node has cgroup v1 and its kubelet has not used systemd since the boot.
    """
    kubelet = facts_of(node, KubeletFacts)
    votes = _votes(cluster, kubelet.has_cgroup_v2)
    if votes[SYSTEMD] != votes[CGROUPFS]:
        return votes.most_common(1)[0][0]
    return SYSTEMD if kubelet.has_cgroup_v2 or SYSTEMD in kubelet.cgroup_drivers else CGROUPFS


@once
def _votes(cluster: Cluster, has_cgroup_v2: bool) -> Counter[str]:
    """Count the drivers of the healthy kubelets that have no mismatch, and have had one driver since the boot."""
    kubelets = (node.kubelet for node in cluster.nodes if node.kubelet is not None and node.kubelet.healthy)
    alike = (own for own in kubelets if own.has_cgroup_v2 == has_cgroup_v2 and len(own.cgroup_drivers) == 1)
    return Counter(own.cgroup_drivers[0] for own in alike if not own.stray_pods and not no_slice_errors(own))
