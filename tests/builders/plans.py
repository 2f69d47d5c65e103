"""What a repair's plan decides, a refusal as a value as well."""

from __future__ import annotations

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import Plan, Planned, Refuse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding, Node

__all__ = ["tried"]


def tried(plan: Plan, node: Node, cluster: Cluster, findings: tuple[Finding, ...] = ()) -> Planned | Refuse:
    """The plan, or the refusal that it raises."""
    try:
        return plan(node, cluster, findings)
    except Refuse as no:
        return no
