"""Checks of admission webhooks: without an answer of their servers, the API server rejects what the cluster needs to recover."""

from __future__ import annotations

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._checks.engine import (
    CouldNotTell,
    Found,
    Ok,
    Verdict,
    check,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.rbac import SHOWN, reporting_master, some
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.webhooks import (
    answered_again,
    hooks,
    unanswered,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node

__all__: list[str] = []

# What the control plane, the network plugin and CoreDNS create again after an outage.
_NEEDED = frozenset(
    ("*", "*/*", "pods", "pods/*", "nodes", "leases", "configmaps", "secrets", "endpoints", "endpointslices")
)


@check(
    "apiserver.webhook_unavailable",
    layer="rbac",
    on="masters",
    needs=("rbac",),
    reported_by=reporting_master,
    explained_by=("node.not_ready@any", "addon.not_ready@any"),
)
def _unavailable(node: Node, cluster: Cluster) -> Verdict:
    """An admission webhook does not answer, and the API server rejects every object that it should check (failurePolicy: Fail).
    Critical if these are pods or other objects that the cluster needs to recover, for example those of Kyverno or Gatekeeper.

    Repair: `webhook_ignore`, with consent: sets the policy to Ignore until the webhook answers again.
    """
    dead = unanswered(cluster)
    if any(each.closed and each.ready is None for each in hooks(cluster)) and not dead:
        return CouldNotTell("the services of admission webhooks could not be read")
    if not dead:
        return Ok()
    blocked = tuple(dict.fromkeys(r for each in dead for r in each.resources))
    services = tuple(dict.fromkeys(each.service for each in dead))
    return Found(
        "critical" if any(_NEEDED & set(each.resources) and not each.only for each in dead) else "warning",
        f"no {some(blocked)} can be created or changed, because the admission webhook of {some(services)} does not answer",
        tuple(
            f"{each.configuration}: {each.name}, failurePolicy: Fail, "
            + (
                f"its caBundle expired {each.ca_expires:%Y-%m-%d}"
                if each.ready
                else f"no pod of {each.service} is ready"
            )
            for each in dead[:SHOWN]
        ),
        settling=True,
        refs=("A09",),
    )


@check("apiserver.webhook_ignored", layer="rbac", on="masters", needs=("rbac",), reported_by=reporting_master)
def _ignored(node: Node, cluster: Cluster) -> Verdict:
    """An admission webhook answers again, and a repair had set its policy to Ignore: what it should reject is accepted.

    Repair: `webhook_restore`: sets its policy to Fail again.
    """
    back = answered_again(cluster)
    if not back:
        return Ok()
    names = tuple(each.name for each in back)
    return Found(
        "warning",
        f"the admission webhooks {some(names)} answer again, but are still ignored",
        names[:SHOWN],
        refs=("A09",),
    )
