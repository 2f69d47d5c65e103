"""Checks of whether pods are created and get a node, and whether the controllers clean up."""

from __future__ import annotations

import re
from collections.abc import Iterator
from datetime import datetime

from ..._inspect.rbac.rbac import RbacFacts
from ..._inspect.scheduling.scheduling import PendingPod
from ..._inspect.text.logs import moment
from ...model import Cluster, Node, facts_of
from ..common.advice import READ_POD_EVENTS, Advice
from ..common.checklist import CouldNotTell, Found, NotApplicable, Ok, Verdict, check
from ..common.enumerations import briefly
from ..common.failure_rules import search
from ..common.log_lines import innermost, tidy
from ..common.sizes import age, counted
from ..views.leases import STALE, heartbeats, lease_reporter
from ..views.lists import why_unlisted
from ..views.rbac import SHOWN, reporting_master
from ..workloads.addons import STARTING, unserved
from .closed_nodes import Admission, is_needed, is_owned, pending_pods, wrongly_closed
from .pressure import only_lingers

__all__: list[str] = []

_TOGETHER = 30  # seconds within which the pods of one burst are created
_NO_API = NotApplicable("no API server can be asked")
# Conditions of a namespace that are not about an application's own finalizers, nor about an aggregated API.
_CANNOT_DELETE = ("", "NamespaceDeletionContentFailure", "NamespaceDeletionGroupVersionParsingFailure")


@check(
    "node.none_schedulable",
    headline="no node accepts the pods of applications",
    layer="controllers",
    on="masters",
    needs=("controllers",),
    at_boot="may_pass",
    reported_by=lease_reporter,
    breaks=("start_pod",),
    runbooks=("pods-stay-pending",),
    advice=Advice(
        "remove the cordon or the taint that the problem names, or start the controller that does",
        "kubectl describe nodes | grep -A 3 -e ^Name: -e ^Taints:",
    ),
)
def _none_schedulable(node: Node, cluster: Cluster) -> Verdict:
    """All nodes are cordoned, or have a taint that no application tolerates. Dedicated pools are not reported.

    Repair: `object_change`, with consent for each node: uncordons it, or removes the taint. A controller's taint stays.
    """
    if why := why_unlisted(cluster, "nodes"):
        return CouldNotTell(why)
    closed = wrongly_closed(cluster)
    if not closed:
        return Ok() if heartbeats(cluster) else _NO_API
    by_reason: dict[str, list[str]] = {}
    for each in closed:
        for reason, __ in _closures(each):
            by_reason.setdefault(reason, []).append(each.name)
    reasons = [f"{briefly(names)} {'are' if names[1:] else 'is'} {reason}" for reason, names in by_reason.items()]
    lines = (
        f"{each.name}: {reason}" + (f", at least since {age(moment(since), cluster.now)}" if since else "")
        for each in closed[:SHOWN]
        for reason, since in _closures(each)
    )
    return Found(
        "critical",
        f"no node takes new pods: {'; '.join(reasons[:3])}",
        (*lines, *_pending_lines(cluster)),
        settling=any(is_owned(taint) for each in closed for taint in each.stray),
    )


def _closures(node: Admission) -> Iterator[tuple[str, str]]:
    """Yield each thing that closes the node, with its time."""
    if node.is_cordoned:
        yield "cordoned", node.cordoned_at
    for taint in node.stray:
        yield f"tainted with {taint}", taint.added or node.placement.changed


def _by_reason(cluster: Cluster) -> list[tuple[str, list[PendingPod]]]:
    """Group the pods without a node by the scheduler's reason, the largest group first."""
    groups: dict[str, list[PendingPod]] = {}
    for pod in pending_pods(cluster):
        groups.setdefault(pod.message.partition(" preemption: ")[0].rstrip(".,"), []).append(pod)
    return sorted(groups.items(), key=lambda group: -len(group[1]))


def _pending_lines(cluster: Cluster) -> tuple[str, ...]:
    return tuple(
        f"{counted(pods, 'pod')} Pending ({briefly([pod.name for pod in pods])}): {reason or 'no reason is given'}"
        for reason, pods in _by_reason(cluster)[:3]
    )


@check(
    "node.pressure_lingers",
    headline="the kubelet still reports a full disk",
    layer="controllers",
    needs=("kubelet",),
    at_boot="may_pass",
    breaks=("start_pod",),
    runbooks=("pods-stay-pending",),
    advice=Advice(
        "wait five minutes for the kubelet to notice the free space, or restart it", "kubectl describe node {node}"
    ),
)
def _lingers(node: Node, cluster: Cluster) -> Verdict:
    """A kubelet keeps DiskPressure for five minutes after its disks have room, and no other node takes pods.

    Repair: `kubelet_relist`: restarts the kubelet, which ends that wait.
    """
    if not only_lingers(node) or not is_needed(node, cluster):
        return Ok()
    return Found(
        "critical",
        f"no node takes new pods: {node.name} still has the condition DiskPressure, although its disks have room",
        ("the kubelet keeps the condition for its evictionPressureTransitionPeriod", *_pending_lines(cluster)),
        settling=True,
    )


@check(
    "node.pods_pending",
    headline="pods are not scheduled",
    layer="rbac",
    on="masters",
    needs=("rbac",),
    at_boot="may_pass",
    reported_by=reporting_master,
    explained_by=("rbac.bootstrap_object_missing@any", "rbac.bootstrap_rules_missing@any", "node.not_ready@any"),
    breaks=("start_pod",),
    runbooks=("pods-stay-pending",),
    advice=Advice(
        "remove the reason that the scheduler gives for these pods",
        "kubectl get pods -A --field-selector status.phase=Pending; kubectl get events -A --field-selector "
        "reason=FailedScheduling",
    ),
    why_manual="only you can add room, or change what the pods ask for",
)
def _pending(node: Node, cluster: Cluster) -> Verdict:
    """The scheduler has left unrelated pods without a node for a minute, not for their own selector, volume or request.
    A warning if they find no room.

    Repair: `stalled_restart`, with consent, if the scheduler gives no reason; otherwise reported with its reason.
    """
    facts = facts_of(node, RbacFacts)
    if facts.source != "api":
        return _NO_API
    if why := facts.unread.get("pending"):
        return CouldNotTell(f"the pods without a node could not be listed: {why}")
    for reason, group in _by_reason(cluster) if _has_led(cluster, "kube-scheduler", STALE) else ():
        pods = [pod for pod in group if _is_older(pod.created, STALE, node, cluster)]
        # A scheduler gives a reason for each pod that it cannot place, so no application is to blame for these.
        if len(pods) > 1 and not reason and not _has_backlog(pods, cluster):
            summary = "kube-scheduler leads, but does not schedule pods"
            evidence, ignored = _pending_lines(cluster), tuple(pod.name for pod in pods)
            return Found("critical", summary, evidence, settling=True, about="kube-scheduler", explains=ignored)
        if _are_unrelated(pods) and pods[0].reason == "SchedulerError":
            error = innermost(reason)
            return Found("critical", f"kube-scheduler fails: {error}", _pending_lines(cluster), reason=error)
        if _are_unrelated(pods) and search(reason, "no_room"):
            return Found("warning", f"several applications find no room: {reason}", _pending_lines(cluster))
    return Ok()


def _has_backlog(pods: list[PendingPod], cluster: Cluster) -> bool:
    """Tell whether a recent pod runs that is about as young as these: the scheduler then is behind, but works."""
    waited = max((cluster.now - pod.created).total_seconds() for pod in pods if pod.created is not None)
    ages = (node.kubelet.needs.pods.newest for node in cluster.nodes if node.kubelet is not None)
    return any(newest is not None and newest < min(STARTING, waited + _TOGETHER) for newest in ages)


def _are_unrelated(pods: list[PendingPod]) -> bool:
    """Tell whether the pods are in several namespaces, and not copies of one workload."""
    workloads = {re.sub(r"-[^-]*\d[^-]*$", "", (pod.owner or pod.name).partition("/")[2]) for pod in pods}
    return len(workloads) > 1 and len({pod.name.partition("/")[0] for pod in pods}) > 1


def _is_older(at: datetime | None, seconds: float, node: Node, cluster: Cluster) -> bool:
    """Tell whether a time of the API was that long ago when the node read it."""
    read = node.seen("rbac") or cluster.now
    return at is not None and (read - at).total_seconds() + (node.clock_skew or 0) > seconds


def _has_led(cluster: Cluster, component: str, seconds: float) -> bool:
    """Tell whether the component has led for that long. Otherwise its lease explains its undone work."""
    beats = heartbeats(cluster)
    pulse = beats.component(component) if beats is not None else None
    if pulse is None or not pulse.fresh or pulse.lease.acquired is None or pulse.lease.renewed is None:
        return False
    return (pulse.lease.renewed - pulse.lease.acquired).total_seconds() > seconds


@check(
    "controllers.pods_denied",
    headline="pods of kube-system cannot be created",
    layer="rbac",
    on="masters",
    needs=("rbac",),
    at_boot="stays",
    reported_by=reporting_master,
    breaks=("start_pod",),
    runbooks=("an-add-on-fails",),
    advice=(
        Advice(
            "change the rule that denies the pods of {workload}, or create what is missing",
            "kubectl -n kube-system describe {workload}",
        ),
        READ_POD_EVENTS,
    ),
    why_manual="the rule is your own policy",
)
def _denied(node: Node, cluster: Cluster) -> Verdict:
    """Pods of kube-system are denied by admission, or lack their account or class. Critical if CoreDNS or kube-proxy
    has no ready pod.

    Repair: reported only, with the rule.
    """
    facts = facts_of(node, RbacFacts)
    if facts.source != "api":
        return _NO_API
    if why := facts.unread.get("blocked"):
        return CouldNotTell(f"the pods that kube-system failed to create could not be read: {why}")
    if not facts.denied:
        return Ok()
    is_essential = any(re.fullmatch(rf"\w+/{name}(-\w+)?", each) for name in unserved(cluster) for each in facts.denied)
    return Found(
        "critical" if is_essential else "warning",
        f"kube-system lacks pods of {briefly(list(facts.denied))}: {next(iter(facts.denied.values()))}",
        tuple(f"{workload}: {rule}" for workload, rule in facts.denied.items())[:SHOWN],
        values={"workload": next(iter(facts.denied)).lower()},
    )


def _collects_again(cluster: Cluster) -> bool:
    """Tell whether this run has removed what kept the collector from its lists, and a canary has been collected.

    The collector logs no recovery, so its errors outlast their cause.
    """
    is_repaired = any(kind == "etcd_key_delete" and state == "done" for (kind, __), state in cluster.attempts.items())
    return is_repaired and any(canary.garbage == "collected" for canary in cluster.pod_canaries.values())


@check(
    "controllers.cleanup_stuck",
    headline="deleted objects are not cleaned up",
    layer="rbac",
    on="masters",
    needs=("rbac",),
    at_boot="stays",
    reported_by=reporting_master,
    explained_by=(
        *("apiserver.conversion_failing@any", "apiserver.webhook_unavailable@any"),
        *("apiserver.aggregated_api_down@any", "rbac.bootstrap_object_missing@any", "apiserver.not_ready@any"),
        *("apiserver.record_undecodable@any", "apiserver.list_fails@any"),
    ),
    breaks=("cleanup",),
)
def _cleanup(node: Node, cluster: Cluster) -> Verdict:
    """The garbage collector cannot list all kinds, or a namespace has been Terminating for five minutes, not for an
    application's finalizer.

    Repair: repair its cause.
    """
    facts = facts_of(node, RbacFacts)
    if facts.source != "api":
        return _NO_API
    managers = (each for m in cluster.masters if m.controllers is not None for each in m.controllers.controllers)
    logged_error = next((manager.collector_line for manager in managers if manager.collector_line), "")
    if logged_error and not _collects_again(cluster):
        summary = "the garbage collector cannot list all kinds of objects, so deleted objects may leave their pods"
        return Found("warning", summary, (tidy(logged_error),), settling=True)
    if why := facts.unread.get("doomed"):
        return CouldNotTell(f"the namespaces that are being deleted could not be read: {why}")
    old = (each for each in facts.doomed if _is_older(each.deleted, STARTING, node, cluster))
    stuck = [each for each in old if each.kind in _CANNOT_DELETE and not search(each.message, "content_remains")]
    if not stuck or not _has_led(cluster, "kube-controller-manager", STARTING):
        return Ok()
    return Found(
        "warning",
        f"namespaces stay Terminating: {briefly(list(dict.fromkeys(each.name for each in stuck)))}",
        tuple(
            f"{each.name}, deleted {age(each.deleted, cluster.now)}: {each.message or 'no controller works on it'}"
            for each in stuck[:SHOWN]
        ),
    )
