"""A cluster diagnosed as a run does it: each finding with the repair that is for it."""

from __future__ import annotations

from collections.abc import Iterable

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import findings_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS, Cluster, Finding, Outcome
from builders.invariants import validate

__all__ = ["diagnose"]


def diagnose(cluster: Cluster, layers: Iterable[str] = LAYERS) -> tuple[tuple[Finding, ...], tuple[Outcome, ...]]:
    """Every finding, and what every check said of every node."""
    if not cluster.predicted:  # predicted facts come from the effects of steps, not from a parser
        for node in cluster.nodes:
            validate(node)
    return findings_of(cluster, layers)
