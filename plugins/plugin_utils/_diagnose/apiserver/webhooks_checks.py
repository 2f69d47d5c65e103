"""Checks of webhooks and admission policies: if they fail, the API server rejects what the cluster needs to recover."""

from __future__ import annotations

from ..._inspect.apiserver.apiserver import ApiserverFacts
from ..._inspect.apiserver.webhooks import Blocked, Webhook
from ..._inspect.rbac.rbac import RbacFacts
from ...model import Cluster, Node, facts_of
from ..common.advice import START_WEBHOOK, Advice
from ..common.checklist import CouldNotTell, Found, Ok, Verdict, check
from ..common.sizes import age
from ..views.rbac import SHOWN, reporting_master, short_list
from .webhooks import (
    every_hook,
    failed_calls,
    fault_of,
    hooks,
    ready_again,
    stopped_canaries,
    unanswered,
    why_unknown,
    why_untried,
)

__all__: list[str] = []

# What the control plane, the network plugin and CoreDNS create again after an outage.
_NEEDED = frozenset(
    ("*", "*/*", "pods", "pods/*", "nodes", "leases", "configmaps", "secrets", "endpoints", "endpointslices")
)
_RETRY = 75  # seconds: kube-apiserver waits up to 30 for the webhook, and as long again before it repeats the request
_IGNORE = {
    "policy": (
        "to ignore it: kubectl patch validatingadmissionpolicy {} "
        """-p '{{"spec":{{"failurePolicy":"Ignore"}}}}'"""
    ),
    "webhook": (
        "to ignore it, set failurePolicy: Ignore for {}: "
        "kubectl edit validatingwebhookconfigurations,mutatingwebhookconfigurations"
    ),
}


@check(
    "apiserver.webhook_unavailable",
    headline="an admission webhook does not answer",
    layer="rbac",
    on="masters",
    needs=("rbac",),
    at_boot="stays",
    reported_by=reporting_master,
    explained_by=("node.not_ready@any", "node.none_schedulable@any", "addon.not_ready@any"),
    breaks=("start_pod",),
    runbooks=("failed-calling-webhook",),
    advice=(
        Advice(
            "renew the webhook's certificate, or put its CA into the caBundle; many operators do so at their start",
            "kubectl get -o yaml {untrusting}",
        ),
        Advice(
            "compare the port of the webhook with those of its Service and its pods, and look for a network policy",
            "kubectl get -o yaml {unconnected}",
        ),
        START_WEBHOOK,
    ),
)
def _unavailable(node: Node, cluster: Cluster) -> Verdict:
    """An admission webhook with `failurePolicy: Fail` does not answer: it has no ready pod, its calls fail, or its
    certificate does not fit its `caBundle`. Critical if it blocks what the cluster needs to recover; a warning if only
    a log or a test connection shows it, and its pod is ready.

    Repair: `webhook_ignore`, with consent: sets the policy to Ignore until the webhook answers again.
    """
    dead = unanswered(cluster)
    if any(each.closed and each.ready is None for each in hooks(cluster)) and not dead:
        return CouldNotTell(why_unknown(cluster, "services") or "the services of admission webhooks could not be read")
    if not dead:
        untried = why_untried(hooks(cluster), cluster)
        return CouldNotTell(untried) if untried else _ok_if_read(cluster)
    blocked = tuple(dict.fromkeys(r for each in dead for r in each.resources))
    expired = [each.ca_expires for each in dead if each.ca_expires and each.ca_expires <= cluster.now]
    began = [*expired, *(each.since for each in dead if each.ready is False and each.since)]
    waiting = tuple(each.workload for each in _blocked(node) if each.name in {hook.name for hook in dead})
    services = tuple(dict.fromkeys(each.service for each in dead))
    # A log shows the calls that have failed, but not whether others were answered.
    stopping = stopped_canaries(cluster)
    certain = [each for each in dead if each.ready is False or each.ca_expires in expired or each.name in stopping]
    faulty = [(hook, fault) for hook in dead if (fault := fault_of(hook, cluster))]
    cause = ""
    values: dict[str, str] = {}
    if faulty and not certain:
        hook, fault = faulty[0]
        cause = f": {fault.why}"
        values = {"untrusting" if fault.kind == "certificate" else "unconnected": hook.configuration}
    is_needed = any(_NEEDED & set(each.resources) and not each.only for each in certain)
    return Found(
        "critical" if waiting or is_needed else "warning",
        f"no {short_list(blocked)} can be created or changed, "
        f"because the admission webhook of {short_list(services)} does not answer"
        + (f", at least since {age(min(began), cluster.now)}" if began else "")
        + cause,
        tuple(f"{each.configuration}: {each.name}, failurePolicy: Fail, {_why(each, cluster)}" for each in dead[:SHOWN])
        + ((f"kube-system lacks pods of {short_list(waiting)}",) if waiting else ()),
        settling=True,
        values=values,
    )


def _why(webhook: Webhook, cluster: Cluster) -> str:
    """Return a clause that says why the webhook does not answer."""
    if webhook.ready is False:
        return f"no pod of {webhook.service} is ready"
    if webhook.ca_expires is not None and webhook.ca_expires <= cluster.now:
        return f"its caBundle expired {webhook.ca_expires:%Y-%m-%d}"
    if fault := fault_of(webhook, cluster):
        return fault.why
    return f"calls fail although a pod of {webhook.service} is ready: {failed_calls(cluster)[webhook.name]}"


def _ok_if_read(cluster: Cluster, *lists: str) -> Verdict:
    """Return the verdict of a check without a finding: Ok only if the webhooks and these lists were read."""
    why = why_unknown(cluster, *lists)
    if reporting_master(cluster) is None:
        return CouldNotTell.from_masters(why, cluster, "rbac")
    return CouldNotTell(why) if why else Ok()


def _blocked(node: Node) -> tuple[Blocked, ...]:
    return facts_of(node, RbacFacts).blocked


@check(
    "apiserver.admission_failing",
    headline="admission fails for the pods of kube-system",
    layer="rbac",
    on="masters",
    needs=("rbac",),
    at_boot="stays",
    reported_by=reporting_master,
    explained_by=("apiserver.admission_blocks@any",),
    breaks=("start_pod",),
    runbooks=("failed-calling-webhook",),
    advice=(
        Advice(
            "correct the admission policy {policy}, or set its failurePolicy to Ignore until it works",
            "kubectl edit validatingadmissionpolicy {policy}",
        ),
        Advice(
            "repair the server of the webhook {webhook}, or set its failurePolicy to Ignore until it works",
            "kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations -o "
            "'custom-columns=:.kind,:.metadata.name,:.webhooks[*].name' | grep -F -e {webhook}",
        ),
        START_WEBHOOK,
    ),
    why_manual="it guards your cluster, and no later run could tell when to switch it on again",
)
def _failing(node: Node, cluster: Cluster) -> Verdict:
    """Pods of kube-system are not created, because an admission policy fails, or a webhook that is external or has
    ready pods. Critical if a workload has no pod.

    Repair: reported only, with the command that sets `failurePolicy: Ignore`: no later run could tell when to set it
    back.
    """
    known = {each.name for each in unanswered(cluster)} | {each.name for each in hooks(cluster) if not each.closed}
    found = [each for each in _blocked(node) if each.gate == "policy" or each.name not in known]
    if not found:
        return _ok_if_read(cluster, "blocked")
    gates = tuple(dict.fromkeys(f"{each.gate} {each.name}" for each in found))
    since = age(min((each.since for each in found if each.since), default=None), cluster.now)
    return Found(
        "warning" if all(each.pods for each in found) else "critical",
        f"kube-system lacks pods of {short_list(tuple(each.workload for each in found))}, "
        f"because the admission {short_list(gates)} failed {since}",
        tuple(dict.fromkeys(_IGNORE[each.gate].format(each.name) for each in found))[:SHOWN],
        settling=True,
        values={"policy": found[0].name} if found[0].gate == "policy" else {"webhook": found[0].name},
    )


@check(
    "apiserver.conversion_failing",
    headline="a conversion webhook does not answer",
    on="masters",
    needs=("apiserver",),
    at_boot="stays",
    breaks=("cleanup",),
    runbooks=("failed-calling-webhook",),
    advice=START_WEBHOOK,
)
def _conversion(node: Node, cluster: Cluster) -> Verdict:
    """The conversion webhook of a custom resource does not answer, which blocks garbage collection and the deletion of
    namespaces.

    Repair: reported only: a conversion cannot be skipped without changing the objects.
    """
    facts = facts_of(node, ApiserverFacts)
    recent = [each for each in facts.conversions if facts.started and each.at >= max(facts.started, facts.now - _RETRY)]
    if not recent:
        return Ok()
    return Found(
        "warning",
        f"{short_list(tuple(each.kind for each in recent))} cannot be read,"
        " because the conversion webhook does not answer",
        tuple(f"{each.kind}: start the pods behind {each.server or 'its service'}" for each in recent[:SHOWN]),
        settling=True,
    )


@check(
    "apiserver.webhook_ignored",
    headline="a webhook that a repair has switched off is still off",
    layer="rbac",
    on="masters",
    needs=("rbac",),
    at_boot="stays",
    reported_by=reporting_master,
    runbooks=("failed-calling-webhook",),
    advice=START_WEBHOOK,
)
def _ignored(node: Node, cluster: Cluster) -> Verdict:
    """An admission webhook that a repair has ignored or set aside has a ready pod again, or is external.

    Repair: `webhook_restore`: calls it, and puts it back in force if it answers.
    """
    back = ready_again(cluster)
    if not back:
        return _ok_if_read(cluster, *(["services"] if any(hook.is_bypassed for hook in hooks(cluster)) else []))
    names = tuple(each.name for each in back)
    return Found(
        "warning",
        f"the admission webhooks {short_list(names)} have ready pods again, but are still ignored",
        names[:SHOWN],
    )


@check(
    "apiserver.webhook_bypassed",
    headline="a webhook that a repair has switched off still does not answer",
    layer="rbac",
    on="masters",
    needs=("rbac",),
    at_boot="stays",
    reported_by=reporting_master,
    runbooks=("failed-calling-webhook",),
    advice=START_WEBHOOK,
)
def _bypassed(node: Node, cluster: Cluster) -> Verdict:
    """An admission webhook that a repair has ignored or set aside still does not answer.

    Repair: reported only: start or repair its pods, and run again.
    """
    back = ready_again(cluster)
    waiting = [hook for hook in every_hook(cluster) if hook.is_bypassed and hook not in back]
    if not waiting:
        return _ok_if_read(cluster)
    return Found(
        "warning",
        "objects are accepted unchecked, because the admission webhooks "
        f"{short_list(tuple(each.name for each in waiting))} are ignored",
        tuple(f"{hook.name}: {_remedy(hook)}, and run again" for hook in waiting[:SHOWN]),
    )


def _remedy(hook: Webhook) -> str:
    if not hook.service:
        return "repair its server"
    return f"{'repair' if hook.ready else 'start'} the pods of {hook.service}"
