"""What is wrong with a Job or a CronJob, and which outage is behind that. Pure."""

from __future__ import annotations

from collections.abc import Iterator

from ..._inspect.applications.applications import STARTING, Job, Pod, Workload
from ...model import Cluster, once
from ..common.advice import Advice
from ..common.failure_rules import search
from ..common.sizes import age
from .accounts import Account
from .data_paths import data_paths
from .last_error import LastError, last_error
from .outage_blame import HOUR
from .outages import Outage, outages
from .recorded import shutdown_and_outages
from .silence import silent_nodes
from .wording import time_of

__all__ = [
    "RUN_AGAIN",
    "advice_values",
    "evidence_of",
    "failure_of",
    "job_accounts",
    "keeps_failing",
    "next_run_by",
    "outage_behind",
]

RUN_AGAIN = Advice("find out how far it has come, and let it run again", "kubectl -n {space} describe {job}")
_LOST = ("Unknown", "ContainerStatusUnknown")  # how a container ends that its node has lost
_FREQUENT = 300  # the longest pause of a CronJob whose next run is worth waiting for
_RUN = 60  # seconds that such a run may take


def failure_of(job: Job, cluster: Cluster) -> str:
    """Say why the Job, or the CronJob's last run, has not succeeded. Return "" if it has, or if it is at work."""
    if job.failed:
        return _error(job, cluster).text or job.reason or "its last run has ended without success"
    if job.is_suspended:
        return ""
    is_idle = not any(_is_at_work(pod, cluster) for pod in job.pods)
    if job.kind == "Job":
        is_stuck = is_idle and any(pod.phase != "Failed" for pod in job.pods)  # otherwise, it is between two tries
        return (_error(job, cluster).text or "it has no running pod") if is_stuck else ""
    if job.started and is_idle:
        return _error(job, cluster).text or f"its run {job.run} has no running pod"
    working_since = max((outage.ended for outage in outages(cluster)), default=0)  # a missed run may be skipped
    is_overdue = job.is_overdue(int(cluster.now.timestamp()), working_since)
    return "no run is started, although one is due" if is_overdue else ""


@once
def job_accounts(cluster: Cluster) -> dict[str, Account]:
    """Map the object of each Job or CronJob whose pod fails to an account, as if it were a workload of that pod."""
    found = {}
    for job in cluster.applications.jobs if cluster.applications else ():
        if job.pods and not job.is_suspended and failure_of(job, cluster):
            workload = Workload(job.kind, job.name, ready=0, wanted=1, pods=job.pods)
            found[job.object] = Account(workload, _newest_pod(job), error=_error(job, cluster))
    return found


def _newest_pod(job: Job) -> Pod | None:
    return max(job.pods, key=lambda pod: pod.created, default=None)


def _is_at_work(pod: Pod, cluster: Cluster) -> bool:
    if pod.phase == "Failed" or pod.node in silent_nodes(cluster):
        return False
    is_running = any(container.running_since for container in pod.containers)
    return is_running or pod.created > cluster.now.timestamp() - STARTING


def _error(job: Job, cluster: Cluster) -> LastError:
    """Return the error of the run's newest pod."""
    pod = _newest_pod(job)
    if pod is None:
        return LastError()
    if pod.node in silent_nodes(cluster):
        return LastError(f"its node {pod.node} does not report")
    if _is_lost(pod) and not pod.reason:
        return LastError(f"its pod was cut off on {pod.node}")
    runs = cluster.applications.nodes.get(pod.node) if cluster.applications else None
    error = last_error(pod, runs, None)
    codes = [container.ending.exit_code for container in pod.containers if container.ending]
    if not error.text and any(codes):  # it has ended before the node's last boot
        return LastError(f"its pod has ended with exit code {max(codes)}")
    return error


def _is_lost(pod: Pod) -> bool:
    """Tell whether the pod's node has ended it."""
    if search(f"{pod.reason}: {pod.message}", "pod_ended_by_node", "pod_turned_away"):
        return True
    return any(container.ending and container.ending.reason in _LOST for container in pod.containers)


def _end_of(pod: Pod) -> int:
    """Return when the pod has failed, or 0."""
    ends = [container.ending.ended for container in pod.containers if container.ending and not container.is_ready]
    return (max(ends, default=0) or pod.unready_since) if pod.phase == "Failed" else 0


def outage_behind(job: Job, cluster: Cluster) -> str:
    """Return the name of the outage in which the Job was hit, or since which the CronJob has not succeeded; or ""."""
    nodes = {pod.node for pod in job.pods}
    starts = (one for one in outages(cluster) if not one.is_dated and (one.spreads or one.node in nodes))
    has_hit = _has_hit_job if job.kind == "Job" else _has_hit_cron_job
    return next((outage.name for outage in (*shutdown_and_outages(cluster), *starts) if has_hit(outage, job)), "")


def _has_hit_job(outage: Outage, job: Job) -> bool:
    """The mere start of a kubelet or an API server only counts if a node has ended a pod then."""
    if job.started > outage.ended or job.failed < outage.began:
        return False
    if first := min(filter(_end_of, job.pods), key=_end_of, default=None):
        return outage.began <= _end_of(first) <= outage.ended and (outage.is_dated or _is_lost(first))
    # Kubernetes deletes the pods of a lost node, and those of a Job that it gives up.
    return outage.is_dated and job.failed <= outage.ended + (0 if job.pods else HOUR)


def _has_hit_cron_job(outage: Outage, job: Job) -> bool:
    """Tell whether the CronJob worked until the outage, and not since. It did not if a run was due in between."""
    worked = job.succeeded or job.created
    if job.created > outage.began or worked > outage.ended or 0 < job.failed < outage.began:
        return False
    return not job.pause or worked + job.pause + STARTING >= outage.began


def keeps_failing(job: Job, cluster: Cluster) -> bool:
    """Tell whether a CronJob's run has failed, unless a single run of a frequent one has only missed its server."""
    if job.kind != "CronJob" or job.is_suspended or not job.started:
        return False
    is_single = job.pause <= _FREQUENT and job.started < job.succeeded + 2 * job.pause - _RUN // 2
    lacks_server = search(_error(job, cluster).text, "connection_fails", "application_lacks_server")
    return not (is_single and lacks_server and job.failed > cluster.now.timestamp() - job.pause - _RUN)


def evidence_of(job: Job, cluster: Cluster) -> Iterator[str]:
    """Yield what is known about the last runs, each as a clause."""
    if job.failed:
        title = f"the Job {job.run}" if job.run else "the last run"
        why = f" ({job.reason})" if job.reason else ""
        yield f"{title} has failed{why} at {age(time_of(job.failed), cluster.now)}"
    if (error := _error(job, cluster)).ending not in ("", error.text):
        yield error.ending
    if error.ending:
        yield from (path.line for path in data_paths(_newest_pod(job), cluster))
    if job.kind == "CronJob":
        last = age(time_of(job.succeeded), cluster.now) if job.succeeded else ""
        yield f"its last success was at {last}" if last else "no success is known"


def advice_values(job: Job) -> dict[str, tuple[str, ...]]:
    """Return the values for the placeholders of RUN_AGAIN."""
    space, name = job.name.split("/")
    return {"space": (space,), "job": (f"job/{job.run}" if job.run else f"{job.kind.lower()}/{name}",)}


def next_run_by(job: Job, cluster: Cluster, changed: int = 0) -> int:
    """Return when a frequent CronJob has had a run since the last outage and the last change; 0 for any other."""
    if job.is_suspended or not 0 < job.pause <= _FREQUENT:
        return 0
    return max((changed, *(outage.ended for outage in outages(cluster)))) + job.pause + _RUN
