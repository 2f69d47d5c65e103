"""What --check predicts of the cluster after steps that were only recorded. Pure.

A predicted step repairs its findings. Its kind has an effect only if that is not enough: if later plans depend on the
change, or if a part of a finding may remain. An effect sets what the step itself writes or verifies, and clears what it
makes obsolete. It never invents what only the real step would show, such as a fingerprint, a revision or a member ID: a
view that needs those asks Cluster.would.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from typing import Any

from ..model import LAYERS, Cluster, Finding, Node, Step
from . import registry

__all__ = ["predict", "uninspected", "would_be_repaired"]


def predict(cluster: Cluster, steps: Iterable[Step]) -> Cluster:
    """Return the cluster as these steps would leave it, with the steps added to Cluster.predicted."""
    registry.load()
    nodes, predicted = {node.name: node for node in cluster.hosts}, set(cluster.predicted)
    for step in steps:
        predicted.add((step.kind, step.host))
        if step.host in nodes and nodes[step.host].reachable:
            nodes[step.host] = registry.KINDS[step.kind].after(nodes[step.host], step.args)
    after, etcd_only = (tuple(nodes[node.name] for node in each) for each in (cluster.nodes, cluster.etcd_only))
    return replace(cluster, nodes=after, etcd_only=etcd_only, predicted=frozenset(predicted))


def uninspected(node: Node, why: str, layers: Iterable[str] = LAYERS) -> Node:
    """Predict the node with these layers unknown: the next phases inspect them again."""
    unknown: dict[str, Any] = dict.fromkeys(layers)
    return replace(node, **unknown, sections={**node.sections, **dict.fromkeys(unknown, why)})


def would_be_repaired(finding: Finding, cluster: Cluster) -> bool:
    """Tell whether a predicted step repairs the finding.

    A kind with an effect never counts: what is still found after its effect is the part that would remain.
    """
    return cluster.would(finding.repair, finding.host) and registry.KINDS[finding.repair].effect is None
