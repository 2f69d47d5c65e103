"""Account for each workload that does not run: since when, with which error, and whether an outage began it. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from ..._inspect.applications.applications import Applications, Pod, Workload
from ...model import Cluster, Node, once
from ..common.checklist import NotApplicable, Ok, Verdict
from ..common.failure_rules import first_of, search
from ..common.node_gates import briefly
from ..views.last_shutdown import last_shutdown, ran_before
from .last_error import LastError, last_error
from .onset import Onset, has_started, onset
from .outages import DAY, Outage, has_had_outage, kubelet_started, outages
from .silence import host_of, silent_nodes

__all__ = ["Account", "account_of", "accounts", "nothing_found"]

_REPLACED = 3600  # seconds after an outage in which a pod that somebody has deleted is taken for an attempt at a repair
_CLEAN_UP = 60  # seconds in which a kubelet kills the containers of a deleted pod, and unmounts its volumes
_CLOCKS = 2  # seconds


@dataclass(frozen=True)
class Account:
    """What is known about a workload that does not run, or about one of its pods."""

    workload: Workload
    # The pod that tells the most; None if the workload has none, or was not examined.
    pod: Pod | None = None
    # Epoch seconds; 0 if unknown.
    since: int = 0
    error: LastError = field(default_factory=LastError)
    # The outage with which the failure began, such as "the boot of w1"; empty if it is older, or the team's doing.
    outage: str = ""
    # The Node that is at fault: it does not report, or fails with what works elsewhere.
    faulty_node: str = ""
    # What the nodes show, each as a clause.
    evidence: tuple[str, ...] = ()
    # Why it cannot be told whether an outage is behind the failure.
    doubt: str = ""

    @property
    def is_own(self) -> bool:
        """Tell whether nothing points to an outage or to a node."""
        return not (self.outage or self.faulty_node or self.doubt)


@once
def accounts(cluster: Cluster) -> dict[str, Account]:
    """Map the object of each workload that does not run to its account."""
    facts = cluster.applications or Applications()
    down = (workload for workload in facts.workloads if not workload.runs)
    found = (_with_shutdown(_account(workload, facts, cluster), cluster) for workload in down)
    past = int(cluster.now.timestamp()) - 1  # the clock of a node may be ahead
    return {account.workload.object: replace(account, since=min(account.since, past)) for account in found}


def nothing_found(cluster: Cluster) -> Verdict:
    """Return the verdict of a check that has found no cause for any pod. Unread pods prove nothing."""
    facts = cluster.applications
    return Ok() if facts is not None and not facts.unread else NotApplicable("the workloads were not read")


def account_of(pod: str, cluster: Cluster) -> Account | None:
    """Return the account of the workload that has the unready pod NAMESPACE/NAME, or None."""
    return _by_pod(cluster).get(pod)


@once
def _by_pod(cluster: Cluster) -> dict[str, Account]:
    return {pod.name: account for account in accounts(cluster).values() for pod in account.workload.pods}


def _account(workload: Workload, facts: Applications, cluster: Cluster) -> Account:
    if not workload.is_examined:
        return Account(workload, doubt=_doubt("its pods were not read", cluster))
    if not workload.pods:
        return _without_pod(workload, facts, cluster)
    own = [_of_pod(pod, workload, facts, cluster) for pod in workload.pods]
    return min(own, key=lambda one: (one.is_own, not one.faulty_node, not one.outage, not one.error.text, one.since))


def _with_shutdown(account: Account, cluster: Cluster) -> Account:
    """Blame the last shutdown for a workload that had more ready pods then, unless it has changed or failed later."""
    workload, stop = account.workload, last_shutdown(cluster)
    ran = ran_before(cluster).get(workload.object)
    if account.outage or stop is None or ran is None or ran.ready <= workload.ready:
        return account
    booted = cluster.now.timestamp() - min(node.host.uptime for node in cluster.hosts if node.host is not None)
    is_later = workload.changed > stop.began.timestamp() or account.since > booted + _REPLACED
    return account if is_later else replace(account, outage="the shutdown")


def _doubt(why: str, cluster: Cluster) -> str:
    """Return the reason if the cluster has had an outage within a day, or else ""."""
    return why if has_had_outage(cluster, DAY) else ""


def _without_pod(workload: Workload, facts: Applications, cluster: Cluster) -> Account:
    """Account for a workload whose controller has not created all pods."""
    event = next(iter(workload.events), None)
    since = workload.unavailable_since or (event.last if event else 0)
    known = (outage for outage in outages(cluster) if outage.spreads and workload.changed < outage.began)
    # The event of a StatefulSet or a DaemonSet only has the time of the last attempt.
    longer = 0 if workload.kind == "Deployment" else _REPLACED
    outage = next((outage.name for outage in known if outage.began <= since <= outage.ended + longer), "")
    error = LastError(event.message if event else "")
    return Account(workload, None, since, error, outage or _seen_before(workload, facts))


def _seen_before(workload: Workload, facts: Applications) -> str:
    return "the outage" if workload.object in facts.down_before else ""


def _of_pod(pod: Pod, workload: Workload, facts: Applications, cluster: Cluster) -> Account:
    runs, host = facts.nodes.get(pod.node), host_of(pod.node, cluster)
    runs = None if runs is None or runs.unread else runs
    began = onset(pod, runs, int(cluster.now.timestamp()), kubelet_started(host) if host else 0)
    error = last_error(pod, runs, host.kubelet.needs.pods if host and host.kubelet else None)
    elsewhere = [node for node in workload.ready_on.get(pod.revision, ()) if node != pod.node]
    evidence = tuple(_evidence(pod, began, error, elsewhere, facts))
    if (last := silent_nodes(cluster).get(pod.node)) is not None:
        since = min(began.since, last) if last else began.since
        outage = f"the loss of {pod.node}" if not last or not _was_failing(pod) else ""
        return Account(workload, pod, since, LastError(f"its node {pod.node} does not report"), outage, pod.node)
    since = min(began.since, _older_sign(pod, workload, cluster) or began.since)
    outage = f"the boot of {pod.node}" if began.ran_until else _outage(pod, since, error, workload, cluster)
    if not outage and since == pod.unready_since < pod.noticed:  # it was only unready for want of a report
        outage = _outage(pod, pod.noticed, error, workload, cluster)
    outage = outage or _seen_before(workload, facts)
    is_faulty = _is_of_node(error) and bool(elsewhere or began.ran_until)
    if _is_never_removed(pod, host, cluster):
        error, is_faulty = LastError(f"its kubelet does not finish the deletion of {pod.name}"), True
        outage = outage or f"the deletion of {pod.name}"  # so that a recovery also waits for its successor
    is_unknown = runs is None and host is not None and not host.outside and host.seen_at and _crashes(pod)
    doubt = _doubt(f"{pod.node} has not said since when", cluster) if is_unknown and not outage else ""
    since = min(since, facts.down_before.get(workload.object, since))
    return Account(workload, pod, since, error, outage, pod.node if is_faulty else "", evidence, doubt)


def _is_never_removed(pod: Pod, host: Node | None, cluster: Cluster) -> bool:
    """Tell whether a deleted pod has outlived its grace period, although only its running kubelet holds it back."""
    due = max(pod.deleted, kubelet_started(host) if host else 0) + _CLEAN_UP
    return bool(pod.deleted) and not pod.has_finalizers and due < cluster.now.timestamp()


def _evidence(pod: Pod, began: Onset, error: LastError, elsewhere: list[str], facts: Applications) -> Iterator[str]:
    is_of_image = "Image" in pod.status or search(error.text, "program_damaged", "image_damaged")
    if began.ran_until:
        yield f"the pod ran until {pod.node} went down, and has not worked since"
    if elsewhere:
        yield f"a pod with the same image and settings is ready on {briefly(elsewhere)}"
    elif is_of_image and all(c.is_ready or c.image in facts.images_that_run for c in pod.containers):
        yield "another workload runs with the same image"


def _crashes(pod: Pod) -> bool:
    return any(container.restarts and not container.is_ready for container in pod.containers)


def _was_failing(pod: Pod) -> bool:
    """Tell whether the last status that a silent node has written shows a failure."""
    return any(container.waits.endswith(("BackOff", "Error", "Pull")) for container in pod.containers)


def _older_sign(pod: Pod, workload: Workload, cluster: Cluster) -> int:
    """Return since when the workload had failed before this pod was created, or 0."""
    left = (old for old in workload.pods if old.node in silent_nodes(cluster) and old.revision == pod.revision)
    times = (workload.unavailable_since, *(old.created for old in left if _was_failing(old)))
    return min((time for time in times if 0 < time < pod.created), default=0)


def _outage(pod: Pod, since: int, error: LastError, workload: Workload, cluster: Cluster) -> str:
    """Return the name of the outage during which the pod's failure began, or ""."""

    def explains(outage: Outage) -> bool:
        if not outage.spreads and outage.node != pod.node:
            return False
        if outage.began < workload.changed <= pod.created + _CLOCKS:
            return False  # the pod comes from a later change of its team
        is_on_its_way = not error.text and not has_started(pod) and outage.began <= pod.accepted <= outage.ended
        return outage.began <= since <= outage.ended or is_on_its_way

    def may_explain(outage: Outage) -> bool:
        """Tell whether the pod may have replaced one that the outage broke, whose records are gone with it."""
        is_new = outage.ended < pod.created <= since + _CLOCKS and since < outage.ended + _REPLACED
        has_no_past = workload.kind != "Deployment" or _crashes(pod)
        is_grave = bool(outage.node) and outage.spreads and workload.changed < outage.began
        return is_grave and is_new and since - pod.accepted < 60 and has_no_past and bool(error.text)

    known = outages(cluster)
    return next((outage.name for outage in (*filter(explains, known), *filter(may_explain, known))), "")


def _is_of_node(error: LastError) -> bool:
    """Tell whether the error is one that nodes cause. What an application logs about its own files is not."""
    if search(error.text, "program_damaged", "image_damaged", "storage_driver_missing"):
        return True
    return not error.is_logged and not search(error.text, "pods_own_fault") and bool(first_of(error.text, "node"))
