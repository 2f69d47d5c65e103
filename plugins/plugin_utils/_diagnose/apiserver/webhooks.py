"""Admission webhooks and aggregated APIs, and whether their backends answer. Pure."""

from __future__ import annotations

from collections.abc import Iterable

from ..._inspect.apiserver.webhook_servers import ServerFault, server_of
from ..._inspect.apiserver.webhooks import Webhook
from ..._inspect.text.flags import flag_value
from ...model import Cluster, Finding, once
from ..common.failure_rules import cleaned
from ..common.object_edits import ObjectEdit
from ..logs.errors import webhook_in
from ..logs.logged_errors import logged_errors
from ..views.rbac import reporting_master
from ..workloads.answers import answers_of, failed_requests

__all__ = [
    "every_hook",
    "failed_calls",
    "fault_of",
    "guards_pods",
    "hooks",
    "is_connection_telling",
    "key_of",
    "orphan_edits",
    "ready_again",
    "stopped_canaries",
    "unanswered",
    "why_unknown",
    "why_untried",
    "worth_trying",
]

_OTHER_WAYS = ("egress-selector-config-file", "enable-aggregator-routing")  # flags of kube-apiserver
_WARMING = 15  # seconds in which kube-proxy follows a change of the endpoints
_STEADY = 60  # seconds after a change of its endpoints from which on a Service has to accept connections
_WHAT = {
    "webhooks": "admission webhooks",
    "services": "the services of admission webhooks",
    "blocked": "the pods that kube-system failed to create",
}


def every_hook(cluster: Cluster) -> tuple[Webhook, ...]:
    """Return the admission webhooks, also those with a server outside of the cluster."""
    node = reporting_master(cluster)
    return node.rbac.webhooks if node is not None and node.rbac is not None else ()


def hooks(cluster: Cluster) -> tuple[Webhook, ...]:
    """Return the admission webhooks that a Service of the cluster serves."""
    return tuple(hook for hook in every_hook(cluster) if hook.service)


def why_unknown(cluster: Cluster, *more: str) -> str:
    """Return why the webhooks, or the lists in `more` (keys of RbacFacts.unread), could not be read; else ""."""
    node = reporting_master(cluster)
    if node is not None and node.rbac is not None and node.rbac.source == "api":
        name = next((name for name in ("webhooks", *more) if name in node.rbac.unread), "")
        return f"{_WHAT[name]} could not be read: {node.rbac.unread[name]}" if name else ""
    whys = (m.rbac.why if m.rbac is not None else m.sections.get("rbac", "") for m in cluster.masters)
    return f"{_WHAT['webhooks']} could not be read: {'; '.join(sorted(set(filter(None, whys)))) or 'no answer'}"


def unanswered(cluster: Cluster) -> tuple[Webhook, ...]:
    """Return the webhooks that reject everything: without a ready pod or a valid CA bundle, or whose calls fail."""
    return tuple(hook for hook in hooks(cluster) if hook.closed and _cannot_be_called(hook, cluster))


def _cannot_be_called(webhook: Webhook, cluster: Cluster) -> bool:
    has_failed = webhook.name in failed_calls(cluster) or fault_of(webhook, cluster) is not None
    return webhook.ready is False or _has_expired_ca(webhook, cluster) or has_failed


def worth_trying(cluster: Cluster) -> tuple[Webhook, ...]:
    """Return the webhooks that fail closed, and whose Service has a ready pod and a cluster IP."""
    return tuple(hook for hook in hooks(cluster) if hook.closed and hook.ready and hook.resources and server_of(hook))


def key_of(webhook: Webhook) -> str:
    """Return the webhook's key in Node.webhook_faults. Its name is only unique within its configuration."""
    return f"{webhook.configuration}/{webhook.name}"


def fault_of(webhook: Webhook, cluster: Cluster) -> ServerFault | None:
    """Return what a connection to the webhook's server has shown to be wrong, or None."""
    result = _result_of(webhook, cluster)
    return result if result is not None and result.kind != "untried" else None


def why_untried(webhooks: Iterable[Webhook], cluster: Cluster) -> str:
    """Name the first of these webhooks whose server should have been tried and was not, with the reason; else ""."""
    for webhook in webhooks:
        result = _result_of(webhook, cluster)
        if result is not None and result.kind == "untried":
            return f"the admission webhook {webhook.name} could not be tried: {result.why}"
    return ""


def _result_of(webhook: Webhook, cluster: Cluster) -> ServerFault | None:
    master = reporting_master(cluster)
    return (master.webhook_faults or {}).get(key_of(webhook)) if master is not None else None


def guards_pods(webhook: Webhook) -> bool:
    """Tell whether the webhook is called for pods."""
    return not {"pods", "*", "*/*"}.isdisjoint(webhook.resources)


def is_connection_telling(webhook: Webhook, cluster: Cluster) -> bool:
    """Tell whether a failed connection from the master to the webhook's cluster IP says anything about the webhook.

    It does not if the API server takes another way, if Services fail anyway, or if the pods have just changed.
    """
    master = reporting_master(cluster)
    flags = master.apiserver.flags if master is not None and master.apiserver is not None else ()
    if any(flag_value(flags, name) not in ("", "false") for name in _OTHER_WAYS):
        return False
    proofs = (answers.proof for host in cluster.asked for answers in answers_of(cluster, host))
    services_work = any(proof.health_test == "service" and proof.state == "works" for proof in proofs)
    is_steady = webhook.since is None or (cluster.now - webhook.since).total_seconds() > _STEADY
    return services_work and is_steady and not failed_requests(cluster)


def stopped_canaries(cluster: Cluster) -> dict[str, str]:
    """Map each webhook whose failed call has stopped a canary to that error."""
    refusals = (*cluster.canary_messages.values(), *(each.not_started for each in cluster.pod_canaries.values()))
    return {name: cleaned(each) for each in refusals if (name := webhook_in(each))}


@once
def failed_calls(cluster: Cluster) -> dict[str, str]:
    """Map each webhook to its error, if that has stopped a canary, or has repeated since the webhook's pods changed."""
    found = stopped_canaries(cluster)
    stable_for = {each.name: (cluster.now - each.since).total_seconds() for each in hooks(cluster) if each.since}
    has_started = any(not each.untried and not each.not_started for each in cluster.pod_canaries.values())
    has_answered = has_started or any(kind == "webhook_restore" for kind, __ in cluster.attempts)
    for each in (each for each in logged_errors(cluster) if each.webhook and not each.pod and not has_answered):
        if each.age + _WARMING < stable_for.get(each.webhook, float("inf")):
            found.setdefault(each.webhook, each.said)
    return found


def _has_expired_ca(each: Webhook, cluster: Cluster) -> bool:
    return each.ca_expires is not None and each.ca_expires <= cluster.now


def ready_again(cluster: Cluster) -> tuple[Webhook, ...]:
    """Return the webhooks that a repair has bypassed and that are worth a call. Only a call shows an answer."""
    if any(kind == "webhook_restore" for kind, __ in cluster.attempts):
        return ()  # those that have answered this run are no longer ignored
    return tuple(
        hook
        for hook in every_hook(cluster)
        if hook.is_bypassed and (hook.ready or not hook.service) and not _has_expired_ca(hook, cluster)
    )


def orphan_edits(finding: Finding, cluster: Cluster) -> list[ObjectEdit]:
    """Return the deletion of each APIService whose Service is gone. A server that only lacks pods may come back."""
    facts = cluster.node(finding.host).rbac
    gone = (each for each in (facts.aggregated if facts is not None else ()) if each.is_orphan)
    return [ObjectEdit(f"/apis/apiregistration.k8s.io/v1/apiservices/{each.name}", deletes=True) for each in gone]
