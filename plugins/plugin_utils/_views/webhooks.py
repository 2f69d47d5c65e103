"""Admission webhooks, and whether their backends answer. Pure."""

from __future__ import annotations

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.webhooks import Webhook
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.rbac import reporting_master
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster

__all__ = ["answered_again", "hooks", "unanswered"]


def hooks(cluster: Cluster) -> tuple[Webhook, ...]:
    """All whose server is a service of the cluster."""
    node = reporting_master(cluster)
    return node.rbac.webhooks if node is not None and node.rbac is not None else ()


def unanswered(cluster: Cluster) -> tuple[Webhook, ...]:
    """Webhooks that reject everything, because their service has no ready pod, or their CA bundle has expired."""
    return tuple(each for each in hooks(cluster) if each.closed and (each.ready is False or _is_over(each, cluster)))


def _is_over(each: Webhook, cluster: Cluster) -> bool:
    return each.ca_expires is not None and each.ca_expires <= cluster.now


def answered_again(cluster: Cluster) -> tuple[Webhook, ...]:
    """Webhooks that a repair has set to Ignore, and whose servers are back."""
    return tuple(
        each
        for each in hooks(cluster)
        if each.ignored and not each.closed and each.ready and not _is_over(each, cluster)
    )
