"""Tell the risks that the last boot has survived from those that no boot has tried. Pure."""

from __future__ import annotations

from ...model import Cluster, Finding
from ..boot.derivation import reported_by
from .waits import waits

__all__ = ["is_survived"]


def is_survived(finding: Finding, cluster: Cluster) -> bool:
    """Tell whether each cause of the warning is known to be older than the last boot of the nodes that it concerns."""
    if finding.code.startswith("cold."):
        nodes = cluster.nodes if finding.code == "cold.cluster_waits" else (cluster.node(finding.host),)
        booted = min(node.boot.booted if node.boot is not None else 0 for node in nodes)
        proofs = [0 < wait.since < booted for wait in waits(cluster).found if wait.text in finding.quoted]
    else:
        proofs = [cause.effect == "survived" for cause in reported_by(finding, cluster)]
    return bool(proofs) and all(proofs)
