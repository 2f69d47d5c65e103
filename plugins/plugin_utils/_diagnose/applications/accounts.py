"""Account for each workload that does not run: since when, with which error, and whether an outage began it. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from ..._inspect.applications.applications import Applications, NodeRuns, Pod, Workload
from ..._inspect.applications.tables import BUILT_IN
from ...model import Cluster, Node, Severity, once
from ..common.checklist import NotApplicable, Ok, Verdict
from ..common.enumerations import briefly
from ..common.failure_rules import first_of, search
from ..views.last_shutdown import last_shutdown, ran_before
from ..views.leases import heartbeats
from .last_error import LastError, last_error
from .onset import SAME_MOMENT, Onset, has_started, onset
from .outage_blame import HOUR, Failure, outage_during, outage_not_ruled_out, own_fault_proof
from .outages import DAY, has_had_outage, kubelet_started, outages
from .recorded import last_boot, recorded, shutdown_and_outages
from .silence import host_of, silent_nodes
from .start_order import is_deadlocked, waiting_for_peer
from .switchover import is_switching_over

__all__ = ["Account", "account_of", "accounts", "holding_finalizers", "nothing_found"]

_CLEAN_UP = 60  # seconds in which a kubelet kills the containers of a deleted pod, and unmounts its volumes
_STARTING = 300  # seconds for which a new pod without an error is on its way
_QUIET_START = 60  # seconds for which a workload whose pod starts without an error gets no warning
_BEING_MADE = ("", "ContainerCreating", "PodInitializing")  # why a container waits that has no error
_CUT_OFF = ("Unknown", "ContainerStatusUnknown")  # how a container ends that its node has lost


@dataclass(frozen=True)
class Account:
    """What is known about a workload that does not run, or about one of its pods."""

    workload: Workload
    # The pod that tells the most; None if the workload has none, or was not examined.
    pod: Pod | None = None
    # Epoch seconds; 0 if unknown.
    since: int = 0
    error: LastError = field(default_factory=LastError)
    # The outage with which the failure began, such as "the boot of w1"; empty if it began with none.
    outage: str = ""
    # The Node that is at fault: it does not report, or fails with what works elsewhere.
    faulty_node: str = ""
    # What the nodes show, each as a clause.
    evidence: tuple[str, ...] = ()
    # Why it cannot be told whether an outage is behind the failure.
    doubt: str = ""
    # An outage that may have caused the failure, although the failure did not begin with it.
    suspect: str = ""
    # The proof that the failure is not the cluster's fault, such as "it was down before the boot of w1".
    own_fault: str = ""
    # Which peer the pod of a StatefulSet lacks, as a clause, and whether that is taken for the cause.
    lacks_peer: str = ""
    is_deadlocked: bool = False
    # How grave it is that no pod is ready, whatever the cause. None if one is, or if the pod only comes or goes.
    standstill: Severity | None = None
    # NAMESPACE/NAME of a claim for whose volume the pod has waited for a while.
    unbound_claim: str = ""
    # The workload has failed from its creation on, and no outage has a part in that.
    has_never_worked: bool = False

    @property
    def severity(self) -> Severity | None:
        """Return the severity of the workload's finding if it is not required, or None if it gets none."""
        if self.is_finding:
            return "critical"
        return self.standstill or ("warning" if self.unbound_claim else None)

    @property
    def is_finding(self) -> bool:
        """Tell whether an outage, a node or the order of its pods makes the failure a critical finding."""
        return bool(self.outage or self.faulty_node or self.suspect or self.is_deadlocked)

    @property
    def lacks_image(self) -> bool:
        """Tell whether the pod's image cannot be pulled. After a boot, its status may only show an old back-off."""
        if self.pod is None:
            return False
        if "ImagePull" in self.pod.status:
            return True
        return not self.error.is_logged and bool(search(self.error.text, "pull_fails"))

    @property
    def is_unrelated(self) -> bool:
        """Tell whether nothing points to an outage or to a node. Only `excuse` proves whose fault it is."""
        return not (self.is_finding or self.doubt)


@once
def accounts(cluster: Cluster) -> dict[str, Account]:
    """Map the object of each workload that does not run to its account. A controller's finished task has none."""
    facts = cluster.applications or Applications()
    down = (workload for workload in facts.workloads if not workload.runs)
    found = (_with_shutdown(_account(workload, facts, cluster), cluster) for workload in down)
    found = (_unless_switchover(account, facts, cluster) for account in found)
    left = (account for account in found if not _is_finished(account))
    past = int(cluster.now.timestamp()) - 1  # the clock of a node may be ahead
    return {account.workload.object: replace(account, since=min(account.since, past)) for account in left}


def nothing_found(cluster: Cluster) -> Verdict:
    """Return the verdict of a check that has found no cause for any pod. Unread pods prove nothing."""
    facts = cluster.applications
    return Ok() if facts is not None and not facts.unread else NotApplicable("the workloads were not read")


def account_of(pod: str, cluster: Cluster) -> Account | None:
    """Return the account of the workload that has the unready pod NAMESPACE/NAME, or None."""
    return _by_pod(cluster).get(pod)


def holding_finalizers(pod: Pod, cluster: Cluster) -> tuple[str, ...]:
    """Return the finalizers of a deleted pod that has long ended, so that nothing else keeps it."""
    if pod.awaits_kubelet:
        return ()
    has_ended = pod.phase in ("Failed", "Succeeded") or not any(container.running_since for container in pod.containers)
    is_overdue = pod.deleted + _CLEAN_UP < cluster.now.timestamp()
    return pod.finalizers if has_ended and is_overdue and pod.node not in silent_nodes(cluster) else ()


@once
def _by_pod(cluster: Cluster) -> dict[str, Account]:
    return {pod.name: account for account in accounts(cluster).values() for pod in account.workload.pods}


def _account(workload: Workload, facts: Applications, cluster: Cluster) -> Account:
    if not workload.is_examined:
        doubt = _doubt("its pods were not read", cluster)
        return Account(workload, doubt=doubt, standstill=None if workload.ready else "warning")
    if not workload.pods:
        return _without_pod(workload, facts, cluster)
    return min((_of_pod(pod, workload, facts, cluster) for pod in workload.pods), key=_rank)


def _rank(account: Account) -> tuple[int, ...]:
    """Put the pod first that says most against the cluster, and a primary that fails before a replica that lacks it."""
    lacks_server = bool(search(account.error.text, "application_lacks_server", "database_only_echoes"))
    is_critical = account.severity == "critical"
    signs = (account.faulty_node, account.outage, account.is_finding, account.doubt, is_critical, account.error.text)
    return (*(not sign for sign in signs), lacks_server, bool(account.own_fault), account.since)


def _is_finished(account: Account) -> bool:
    """Tell whether a controller has stopped, or only has tasks that have ended by themselves, and in no outage."""
    pods = account.workload.pods
    is_over = account.workload.has_stopped or (bool(pods) and all(p.owner and _has_ended_by_itself(p) for p in pods))
    return is_over and account.workload.kind != "Pod" and not account.is_finding


def _has_ended_by_itself(pod: Pod) -> bool:
    """Tell whether the pod is not to be restarted, and has ended without its node's doing."""
    if pod.restart_policy == "Always" or pod.phase not in ("Failed", "Succeeded"):
        return False
    if pod.reason:
        return bool(search(f"{pod.reason}: {pod.message}", "pod_ended_by_itself"))
    return not any(container.ending and container.ending.reason in _CUT_OFF for container in pod.containers)


def _may_be_made_again(pod: Pod, workload: Workload) -> bool:
    """Tell whether a failed pod may be an attempt to start something older, such as a virtual machine."""
    return pod.phase == "Failed" and not pod.reason and 0 < workload.created < pod.created


def _with_shutdown(account: Account, cluster: Cluster) -> Account:
    """Blame the last shutdown for a workload that had more ready pods then, unless it has changed or failed later."""
    workload, pod, stop = account.workload, account.pod, last_shutdown(cluster)
    ran = recorded(cluster).get(workload.object)
    if stop is None or ran is None or ran.ready <= workload.ready:
        return account
    began, blamed = stop.began.timestamp(), replace(account, outage="the shutdown", suspect="", own_fault="")
    if pod is not None and _has_ended_by_itself(pod):
        has_run_again = any(container.ending and container.ending.began > began for container in pod.containers)
        return replace(account, outage="") if has_run_again else blamed
    # Of other workloads than the built-in ones, the record only says that their pods ran, not that they were ready.
    was_down = workload.object not in ran_before(cluster) and 0 < account.since < began
    is_later = (pod.changed if pod else workload.changed) > began or account.since > last_boot(cluster) + HOUR
    return account if account.outage or was_down or is_later else blamed


def _unless_switchover(account: Account, facts: Applications, cluster: Cluster) -> Account:
    """Blame no outage for a switchover, unless this run has seen the workload down."""
    if is_switching_over(account.workload, cluster) and not _seen_before(account.workload, facts):
        return replace(account, outage="", suspect="")
    return account


def _doubt(why: str, cluster: Cluster) -> str:
    """Return the reason if the cluster has had an outage within a day, or else ""."""
    return why if has_had_outage(cluster, DAY) else ""


def _without_pod(workload: Workload, facts: Applications, cluster: Cluster) -> Account:
    """Account for a workload whose controller has not created all pods."""
    if workload.has_stopped:  # on purpose, unless that was in an outage
        since = workload.unavailable_since
        during = (outage.name for outage in shutdown_and_outages(cluster) if outage.began <= since <= outage.ended)
        return Account(workload, None, since, outage=next(during, ""))
    event = next(iter(workload.events), None)
    last_try = event.last if event else 0
    failure = Failure(_short_since(workload, cluster) or last_try, created=workload.created, changed=workload.changed)
    outage = outage_during(failure, cluster) or _seen_before(workload, facts)
    account = Account(workload, None, failure.since, LastError(event.message if event else ""), outage)
    admits_a_lack = workload.kind not in BUILT_IN and bool(workload.unavailable_since)
    is_status_behind = bool(workload.ready_on) and event is None and not admits_a_lack
    return account if is_status_behind else _judged(account, failure, cluster)


def _judged(account: Account, failure: Failure, cluster: Cluster) -> Account:
    """Add the outage that is not ruled out, or else the proof that the failure is not the cluster's fault."""
    if account.outage or account.doubt:
        return account
    account = replace(account, standstill=_standstill(account, failure, cluster))
    suspect = outage_not_ruled_out(failure, cluster, of_the_last_day=not account.workload.ready)
    if suspect and not _needs_no_proof(account, failure, cluster):
        return replace(account, suspect=suspect)
    if suspect or account.is_finding:
        return account
    proof = own_fault_proof(failure, cluster)
    if account.workload.kind == "Pod":
        proof = proof.replace("its template was written", "it was created")
    return replace(account, own_fault=proof, has_never_worked=failure.comes_with_template and not failure.is_updated)


def _standstill(account: Account, failure: Failure, cluster: Cluster) -> Severity | None:
    """Judge a workload without a ready pod. That is critical, unless it is new, on its way, or no server."""
    workload, pod, now = account.workload, account.pod, cluster.now.timestamp()
    if workload.ready:
        return None
    if pod is not None and (_has_ended_by_itself(pod) or pod.deleted > now - _CLEAN_UP):
        return None
    if pod is not None and pod.deleted and workload.kind == "Pod":
        return None
    began = pod.created if pod else failure.since or workload.created
    if began > now - _QUIET_START and not account.error.text and not failure.has_worked:
        return None
    if failure.comes_with_template or _has_never_run(workload, failure):
        return "warning"
    if pod is None:
        return "critical"
    is_leftover = workload.kind == "Pod" and pod.phase in ("Failed", "Succeeded")
    if _is_on_its_way(account, cluster) or _has_done_its_work(pod, workload):
        return "warning"
    has_failed = failure.has_worked or account.error.is_logged or not _needs_no_proof(account, failure, cluster)
    is_running = any(container.running_since for container in pod.containers)
    is_task = pod.restart_policy != "Always" and (workload.kind == "Pod" or is_running)
    return "critical" if has_failed and not is_leftover and not is_task else "warning"


def _is_on_its_way(account: Account, cluster: Cluster) -> bool:
    """Tell whether a new pod waits for its node or its volume, or a first start has time left by its startup probe."""
    pod = account.pod
    if pod is None or pod.phase in ("Failed", "Succeeded"):
        return False
    if has_started(pod):
        has_ended = any(container.restarts for container in pod.containers)
        return account.error.text.startswith("Startup probe") and not has_ended
    is_refused = any(container.waits not in _BEING_MADE for container in pod.containers)
    return pod.created > cluster.now.timestamp() - _STARTING and not is_refused and not account.lacks_image


def _has_done_its_work(pod: Pod, workload: Workload) -> bool:
    """Tell whether a bare pod only waits to run a command again that has succeeded, as `kubectl run` leaves one."""
    endings = [container.ending for container in pod.containers if not container.is_ready]
    has_succeeded = bool(endings) and all(ending is not None and ending.exit_code == 0 for ending in endings)
    return workload.kind == "Pod" and has_succeeded and pod.status in ("Completed", "CrashLoopBackOff")


def _has_never_run(workload: Workload, failure: Failure) -> bool:
    """Tell whether the workload has failed since it was created. One with several pods may have had some of them."""
    if failure.has_worked:
        return False
    if workload.kind not in BUILT_IN:  # an operator takes a while to create its first pod
        return 0 < failure.since < workload.created + _STARTING
    is_single = workload.kind == "Deployment" and workload.wanted == 1
    return is_single and 0 < workload.unavailable_since <= workload.created + SAME_MOMENT


def _has_worked(pod: Pod, began: Onset, runs: NodeRuns | None) -> bool:
    """Tell whether a container that fails now was started well before the pod's failure began."""
    for container in pod.containers:
        if container.is_ready or container.is_init:
            continue
        recorded_starts = runs.starts.get(f"{pod.uid}/{container.name}", ()) if runs else ()
        if any(0 < start < began.since - SAME_MOMENT for start in (*recorded_starts, container.running_since)):
            return True
    return False


def _needs_no_proof(account: Account, failure: Failure, cluster: Cluster) -> bool:
    """Tell whether the pod is unready in the usual course of things: it comes, it goes, or it is a task."""
    pod, now = account.pod, cluster.now.timestamp()
    if pod is None:
        return False
    is_task = pod.restart_policy != "Always"
    is_running = any(container.running_since for container in pod.containers)
    is_soon = bool(outage_not_ruled_out(failure, cluster, of_the_last_day=False))
    if pod.deleted > now - _CLEAN_UP or (is_task and is_running):
        return True
    if _has_ended_by_itself(pod):
        return not (is_soon and _may_be_made_again(pod, account.workload))
    has_failed = any(container.restarts for container in pod.containers) or (account.error.text and not is_running)
    if has_failed or pod.phase in ("Failed", "Succeeded") or pod.created < now - _STARTING:
        return False
    # Soon after an outage, the only pod of a server has to become ready: it may replace one that the outage broke.
    return is_task or account.workload.ready > 0 or not is_soon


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
    if lost := _lost_volume(pod, facts, cluster):
        node, why = lost
        return Account(workload, pod, began.since, LastError(why), faulty_node=node)
    since = min(began.since, _older_sign(pod, workload, cluster) or began.since)
    failure = _failure(pod, since, workload, facts)
    if not _has_ended_by_itself(pod):
        failure = replace(failure, has_worked=_has_worked(pod, began, runs))
    outage = f"the boot of {pod.node}" if began.ran_until else _outage(pod, failure, error, cluster)
    outage = outage or _seen_before(workload, facts)
    is_faulty = _is_of_node(error) and bool(elsewhere or began.ran_until)
    if workload.kind == "DaemonSet" and pod.reason == "Evicted" and _pressure_on(host):
        is_faulty = True
    if _is_never_removed(pod, host, cluster):
        error, is_faulty = LastError(f"its kubelet does not finish the deletion of {pod.name}"), True
        outage = outage or f"the deletion of {pod.name}"  # so that a recovery also waits for its successor
    if finalizers := holding_finalizers(pod, cluster):
        error, is_faulty = LastError(f"its deletion waits for the finalizer {briefly(finalizers)}"), False
    is_unknown = runs is None and host is not None and not host.outside and host.seen_at and _crashes(pod)
    doubt = _doubt(f"{pod.node} has not said since when", cluster) if is_unknown and not outage else ""
    since = min(since, facts.down_before.get(workload.object, since))
    account = Account(
        workload,
        pod,
        since,
        error,
        outage,
        pod.node if is_faulty else "",
        evidence,
        doubt,
        unbound_claim=_unbound_claim(pod, facts, cluster),
        lacks_peer=waiting_for_peer(pod, workload, facts) if has_started(pod) else "",
        is_deadlocked=is_deadlocked(pod, workload, failure, facts, int(cluster.now.timestamp())),
    )
    if failure.since == pod.unready_since < pod.noticed:  # unready for want of a report, which proves no older failure
        failure = replace(failure, since=pod.noticed)
    return _judged(account, failure, cluster)


def _lost_volume(pod: Pod, facts: Applications, cluster: Cluster) -> tuple[str, str] | None:
    """Return the node of an unscheduled pod's local volume and why it takes no pod, if it is gone or under pressure."""
    beats = heartbeats(cluster)
    if pod.node or beats is None:
        return None
    for claim in filter(None, map(facts.claims.get, pod.claims)):
        volume = facts.volumes.get(claim.volume)
        if volume is None or not volume.path or len(volume.nodes) != 1:
            continue
        node = volume.nodes[0]
        host, place = host_of(node, cluster), f"its volume {volume.path} is on {node}"
        if host is not None and not host.reachable and beats.listed and node not in beats.nodes:
            return node, f"{place}, which does not answer, and whose Node is deleted"
        pressure = _pressure_on(host)
        # Only a pod without any request is kept out by MemoryPressure.
        is_tolerated = pressure == "MemoryPressure" and pod.message and "memory-pressure" not in pod.message
        if pressure and not is_tolerated:
            return node, f"{place}, which takes no pod because of {pressure}"
    return None


def _pressure_on(host: Node | None) -> str:
    """Return the condition under which the host's kubelet evicts pods, such as DiskPressure, or ""."""
    conditions = host.kubelet.needs.pods.conditions if host and host.kubelet else ()
    return next((condition.kind for condition in conditions if condition.kind.endswith("Pressure")), "")


def _unbound_claim(pod: Pod, facts: Applications, cluster: Cluster) -> str:
    """Return the claim that keeps the pod from being scheduled, or "". A claim may also wait for its pod's node."""
    has_other_reason = pod.message and not re.search(r"unbound|VolumeBinding", pod.message)
    if pod.node or has_other_reason or pod.created > cluster.now.timestamp() - _QUIET_START:
        return ""
    return next((name for name in pod.claims if (claim := facts.claims.get(name)) and claim.phase == "Pending"), "")


def _failure(pod: Pod, since: int, workload: Workload, facts: Applications) -> Failure:
    """Return the times of the pod's failure. A task that has come to its own end was new work when it was created."""
    is_new_work = _has_ended_by_itself(pod) and not _may_be_made_again(pod, workload)
    created = pod.created if is_new_work else workload.created
    data_since = min((claim.created for claim in map(facts.claims.get, pod.claims) if claim), default=0)
    return Failure(since, pod.node, pod.created, created, pod.changed, data_since)


def _outage(pod: Pod, failure: Failure, error: LastError, cluster: Cluster) -> str:
    """Return the name of the outage during which the pod's failure began, or ""."""
    times = [failure.since]
    if failure.since == pod.unready_since < pod.noticed:  # until then, it was only unready for want of a report
        times.append(pod.noticed)
    if not error.text and not has_started(pod):  # it is on its way since its kubelet has accepted it
        times.append(pod.accepted)
    return next(filter(None, (outage_during(replace(failure, since=time), cluster) for time in times)), "")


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
    times = (_short_since(workload, cluster), *(old.created for old in left if _was_failing(old)))
    return min((time for time in times if 0 < time < pod.created), default=0)


def _short_since(workload: Workload, cluster: Cluster) -> int:
    """Return since when a workload has been as badly off as now, by its conditions; otherwise 0.

    One with several replicas and no ready pod may have had some until an outage, although it was called unavailable.
    An operator may call its workload unready while all pods serve, so its time proves no older failure either.
    """
    since = workload.unavailable_since
    if workload.kind not in BUILT_IN and has_had_outage(cluster, DAY):
        is_near = outage_not_ruled_out(Failure(since), cluster, of_the_last_day=False)
        return since if is_near or all(outage.began < since for outage in outages(cluster)) else 0
    if workload.wanted == 1 or workload.ready or not has_had_outage(cluster, DAY):
        return since
    return since if outage_during(Failure(since), cluster) else 0


def _is_of_node(error: LastError) -> bool:
    """Tell whether the error is one that nodes cause. What an application logs about its own files is not."""
    if search(error.text, "program_damaged", "image_damaged", "storage_driver_missing"):
        return True
    return not error.is_logged and not search(error.text, "pods_own_fault") and bool(first_of(error.text, "node"))
