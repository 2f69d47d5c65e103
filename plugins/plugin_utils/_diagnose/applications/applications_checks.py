"""Checks of the applications: those that are down, and those that the operator requires."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from urllib.parse import urlsplit

from ..._inspect.applications.applications import Applications, Job, Workload
from ...model import Cluster, Node
from ..common.advice import READ_ERROR_AND_EVENTS, Advice
from ..common.checklist import CouldNotTell, FindingType, Found, NotApplicable, Ok, Verdict, check
from ..common.enumerations import briefly
from ..common.failure_rules import first_of, search
from ..views.leases import lease_reporter
from ..workloads.roles import DNS, NETWORK, PROXY, role_of
from .accounts import Account, accounts
from .data_paths import data_paths, has_damaged_data
from .job_failures import evidence_of, failure_of, next_run_by
from .outages import DAY, has_had_outage
from .progress import next_try, worth_waiting_until
from .recorded import recorded
from .required import WORKLOADS, is_named, required_jobs, required_workloads, stands_for
from .silence import silent_nodes, why_stale
from .start_order import WAY_OUT
from .switchover import is_switching_over
from .waiting import behind_url, dated, lacks, signs, waits
from .wording import how_many, since_when, state_of, time_of, title_of

__all__: list[str] = []

_RUNBOOKS = ("an-application-does-not-start", "a-database-does-not-start")
_UNKNOWN = "it is unknown whether the applications run"
_PULLING = 180  # seconds in which a registry starts after a power cut
_REMOVED = 60  # seconds after its grace period in which a deleted pod goes


@check(
    "workload.down",
    headline="an application lacks ready pods",
    on="masters",
    layer="controllers",
    needs=(),
    at_boot="cured",
    reported_by=lease_reporter,
    runbooks=_RUNBOOKS,
    advice=READ_ERROR_AND_EVENTS,
    why_manual="only you know the application's data and settings",
    also=(
        FindingType(
            "workload.node_at_fault",
            headline="an application is down because of its node",
            at_boot="cured",
            runbooks=("an-application-does-not-start",),
            advice=READ_ERROR_AND_EVENTS,
            why_manual="only you know the application's data and settings",
        ),
        FindingType(
            "workload.needed_down",
            headline="an application that another one waits for does not run",
            at_boot="cured",
            runbooks=_RUNBOOKS,
            advice=READ_ERROR_AND_EVENTS,
            why_manual="only you know the application's data and settings",
        ),
    ),
)
def _down(__: Node, cluster: Cluster) -> Iterator[Verdict]:
    """A [workload](applications.md) has no ready pod, or lacks one while nothing proves that an outage is not the
    cause. Or the first pod of a StatefulSet runs without the peer that is only created after it. A warning if the
    workload is still starting, has never worked with its template, or only lacks the volume of a further pod.

    Repair: repair its cause; a recovery waits while it makes progress. Otherwise reported with its last error.

    `workload.node_at_fault`: The node of such a pod does not report, or fails with a pod that works elsewhere or has
    worked until the boot.

    Repair: repair its cause; otherwise reported with the error.

    `workload.needed_down`: A workload with a finding [waits for](applications.md#causes-and-victims) this one, which
    would be no critical finding by itself. As severe as the finding that it explains.

    Repair: repair its cause; otherwise reported with its last error.
    """
    facts = cluster.applications
    if facts is None or cluster.asks_next_boot or why_stale(cluster):
        yield NotApplicable("the workloads were not read")  # another check says why
        return
    if facts.unread:
        yield CouldNotTell(f"the workloads could not be read: {facts.unread}", vital=_UNKNOWN)
        return
    judged = [account for account in accounts(cluster).values() if _is_judged_here(account, cluster)]
    down = [account for account in judged if account.severity == "critical"]
    yield from (_found(account, cluster) for account in down)
    needed = _only_needed(down, cluster)
    for server in needed:
        yield replace(_found(server, cluster), severity="warning", code="workload.needed_down")
    idle = [account for account in judged if account.severity == "warning" and account not in needed]
    yield from (replace(_found(account, cluster), severity="warning") for account in idle)
    wanted = {workload.object for workload in facts.workloads if workload.wanted}
    without_pod = {account.workload.name for account in down if not account.workload.pods}  # a VM and its instance
    for name, ran in recorded(cluster).items():
        if name not in wanted and not (ran.api_version and ran.name in without_pod):
            summary = f"{ran.kind} {ran.name} ran before the shutdown, and is now gone or scaled to zero"
            yield Found("warning", summary, about=ran.name, object=name)
    if doubted := [account for account in judged if account.doubt and account not in down]:
        names = briefly([title_of(account.workload) for account in doubted])
        yield CouldNotTell(f"{names} may be down since an outage: {doubted[0].doubt}", vital=_UNKNOWN)
    elif facts.unknown and has_had_outage(cluster, DAY):
        why = next(iter(facts.unknown.values()))
        yield CouldNotTell(f"{briefly(list(facts.unknown))} may be down since an outage: {why}", vital=_UNKNOWN)
    elif not down and not idle:
        yield Ok()


def _only_needed(down: Sequence[Account], cluster: Cluster) -> list[Account]:
    """Return the workloads without a critical finding that one with such a finding waits for, or a URL needs."""
    required = (account for account in accounts(cluster).values() if _is_required(account.workload, cluster))
    reported = [*down, *(account for account in required if not _rolls_out(account, cluster))]
    serving = [server for url, error in cluster.urls.items() if error for server in behind_url(url, cluster)]
    clients = [account.workload.object for account in (*reported, *serving)]
    clients += [job.object for jobs in required_jobs(cluster).values() for job in jobs]
    chains = (waits(cluster).get(client, ()) for client in clients)
    needed = {server.workload.object: server for chain in (serving, *chains) for server in chain}
    known = {account.workload.object for account in reported}
    return [server for name, server in needed.items() if name not in known]


def _is_judged_here(account: Account, cluster: Cluster) -> bool:
    """Leave out what other checks judge: required workloads, essential add-ons, and the daemons of a silent node."""
    workload = account.workload
    if role_of(workload.name) in (DNS, PROXY, NETWORK) or _is_required(workload, cluster):
        return False
    nodes = set(workload.unready_on)
    return not (workload.kind == "DaemonSet" and nodes and nodes <= silent_nodes(cluster).keys())


def _is_required(workload: Workload, cluster: Cluster) -> bool:
    return any(is_named(workload, name) for name in required_workloads(cluster.settings))


def _found(account: Account, cluster: Cluster) -> Found:
    account = dated(account, cluster)
    workload, error = account.workload, account.error
    because = f"because of the node {account.faulty_node}" if account.faulty_node else ""
    when = f"since {account.outage}" if account.outage and not because else ""
    lack = " ".join(filter(None, (title_of(workload), how_many(workload), because, when)))
    if account.suspect and not because:
        lack += f", and {account.suspect} is not ruled out as the cause"
    peer = account.lacks_peer if account.is_deadlocked else ""
    return Found(
        "critical",
        f"{lack}: {peer or error.text or state_of(account, cluster)}",
        # The terminal lists the evidence of a problem's workloads together, so each line names its pod or workload.
        ("; ".join(_evidence(account, cluster)), *_about_others(account, cluster)),
        settling=_may_pass(account, cluster),
        code="workload.node_at_fault" if account.faulty_node else "workload.down",
        about=workload.name,
        object=workload.object,
        reason=peer or ("" if error.is_ordinary else error.text),
        quoted=(error.text,) if has_damaged_data(account) else (),
        fault=_fault(account),
    )


def _may_pass(account: Account, cluster: Cluster) -> bool:
    """Tell whether the operator should wait. A registry that has been away for minutes needs a look."""
    now = int(cluster.now.timestamp())
    if account.lacks_image and 0 < account.since < now - _PULLING:
        return False
    return (not account.is_unrelated or not account.error.text) and worth_waiting_until(
        account, cluster, asked=now
    ) > now


def _fault(account: Account) -> str:
    """Return what the workloads of one problem have in common. An error of its own makes a workload its own problem."""
    error = account.error.text
    if account.faulty_node:
        return f"node/{account.faulty_node}"
    if account.lacks_image:
        return "images"
    if account.error.is_logged and search(error, "connection_fails", "application_lacks_server"):
        return error  # the same server outside the cluster, for example
    return account.workload.object if error or account.is_deadlocked else ""


def _about_others(account: Account, cluster: Cluster) -> Iterator[str]:
    """Yield lines on the servers that the workload lacks, or else on where a pod that crashes has its data."""
    name, lacking = account.workload.name, lacks(cluster, account.workload.object)
    yield from signs(cluster, account.workload.object)
    if account.workload.object in waits(cluster):
        return
    if any(wait.server for wait in lacking):
        yield f"{name}: these workloads wait for each other, so one of them has to start without the other"
    lacks_file = account.error.is_logged and search(account.error.text, "file_missing")
    if account.pod is not None and account.pod.secrets and lacks_file:
        yield f"{account.pod.name}: the file may be a key that the Secret {briefly(account.pod.secrets)} lacks"
    if account.pod is not None and account.error.ending:
        yield from (f"{account.pod.name}: {path.line}" for path in data_paths(account.pod, cluster))


def _evidence(account: Account, cluster: Cluster) -> Iterator[str]:
    pod = account.pod
    state = ", ".join(filter(None, (state_of(account, cluster), since_when(account, cluster))))
    yield f"{pod.name}: {state}" if pod else f"{account.workload.name}: {state}"
    yield from (
        clause for clause in (account.error.ending, *account.evidence) if clause not in ("", account.error.text)
    )
    if account.is_deadlocked:
        yield from filter(None, (account.error.text, WAY_OUT))
    elif account.lacks_peer:
        yield account.lacks_peer
    if account.faulty_node and (known := first_of(account.error.text, "node")):
        yield known.rule.advice
    if pod is not None and (due := next_try(pod, cluster)) > cluster.now.timestamp():
        yield f"the kubelet tries again at about {time_of(due):%H:%M:%S} UTC"


@check(
    "workload.required_down",
    headline="a workload that you require does not run",
    on="masters",
    layer="controllers",
    needs=(),
    at_boot="cured",
    reported_by=lease_reporter,
    runbooks=_RUNBOOKS,
    advice=READ_ERROR_AND_EVENTS,
    why_manual="only you know the application's data and settings",
)
def _required(__: Node, cluster: Cluster) -> Iterator[Verdict]:
    """A workload in [`kuberevive_required_workloads`](applications.md#what-must-work) does not run or does not exist,
    whoever is at fault. Or such a CronJob is suspended or does not succeed, or such a Job has failed or is stuck.

    Repair: repair its cause; a recovery waits while it makes progress. Otherwise reported with its last error.
    """
    facts, names = cluster.applications, required_workloads(cluster.settings)
    if not names or facts is None or cluster.asks_next_boot:
        yield NotApplicable("no workload is required, or the workloads were not read")
    elif why := why_stale(cluster) or facts.unread:
        yield CouldNotTell(f"the required workloads could not be read: {why}", vital=f"{WORKLOADS} has them")
    else:
        found = dict.fromkeys(failure for name in names for failure in _failures(name, facts, cluster))
        yield from found or [Ok()]


def _failures(name: str, facts: Applications, cluster: Cluster) -> Iterator[Verdict]:
    """Yield a finding for each workload with this name that does not work, or one if there is none."""
    code, named = "workload.required_down", [workload for workload in facts.workloads if is_named(workload, name)]
    jobs = required_jobs(cluster).get(name, [])
    if not named and not jobs:
        yield _absent(name, facts)
    yield from filter(None, (_job_failure(job, cluster) for job in jobs))
    for workload in named:
        account = accounts(cluster).get(workload.object)
        if account is not None and not _rolls_out(account, cluster):
            found = _found(account, cluster)
            yield replace(found, code=code, summary=f"the required {found.summary}")
        elif not workload.wanted or (account is None and not any(other.runs for other in named)):
            why = "wants no pod: it is switched off, scaled to zero, or selects no node"
            summary = f"the required {title_of(workload)} {'has ended' if workload.wanted else why}"
            yield Found("critical", summary, about=workload.name, object=workload.object, reason=summary)


def _absent(name: str, facts: Applications) -> Verdict:
    """Say that no workload has this name, unless what may have it is unread."""
    why = next((why for unknown, why in facts.unknown.items() if stands_for(name, unknown)), "")
    may_be_job = name.count("/") == 1 or name.startswith(("job/", "cronjob/"))
    if why := why or (facts.jobs_unread if may_be_job else ""):
        return CouldNotTell(f"it is unknown whether the required {name} works: {why}", vital=f"{WORKLOADS} has it")
    alike = [w.object for w in facts.workloads if w.name.rpartition("/")[2] == name.rpartition("/")[2]]
    hint = f"the cluster has {briefly(alike)}" if alike else f"create it again, or correct {WORKLOADS}"
    if not alike and name.count("/") == 1:
        hint += "; a custom resource may need its kind, as in cluster/NAMESPACE/NAME"
    summary = f"the required workload {name} does not exist"
    return Found("critical", summary, (f"{name}: {hint}",), about=name, object=name, reason=summary, fault=name)


def _job_failure(job: Job, cluster: Cluster) -> Found | None:
    failure = failure_of(job, cluster)
    if not failure and not job.is_suspended:
        return None
    summary = f"the required {job.kind} {job.name} " + ("is suspended" if job.is_suspended else f"fails: {failure}")
    return Found(
        "critical",
        summary,
        (f"{job.name}: {'; '.join(evidence_of(job, cluster)) or failure}", *signs(cluster, job.object)),
        settling=next_run_by(job, cluster) > cluster.now.timestamp(),
        about=job.name,
        object=job.object,
        reason=failure or summary,
        fault=job.object,
    )


def _rolls_out(account: Account, cluster: Cluster) -> bool:
    """Tell whether the workload serves while further pods come or go, without an outage or an error."""
    workload, now = account.workload, cluster.now.timestamp()
    is_starting = worth_waiting_until(account, cluster) > now and not account.error.ending
    has_error = account.error.text and not (account.pod and account.pod.status == "Running")
    is_leaving = bool(workload.pods) and all(pod.deleted > now - _REMOVED for pod in workload.pods)
    is_in_order = (is_starting and not has_error) or is_leaving or is_switching_over(workload, cluster)
    return workload.ready > 0 and account.is_unrelated and is_in_order


@check(
    "workload.url_failed",
    headline="a URL that you require fails",
    on="masters",
    layer="controllers",
    needs=(),
    at_boot="cured",
    reported_by=lease_reporter,
    runbooks=("an-application-does-not-start",),
    advice=Advice("check what serves that URL, and the way to it", "kubectl get ingresses,services,endpointslices -A"),
    why_manual="only you know what is meant to serve it",
)
def _urls(__: Node, cluster: Cluster) -> Iterator[Verdict]:
    """A URL in [`kuberevive_required_urls`](applications.md#what-must-work) does not answer with success.

    Repair: reported only. A recovery waits for a minute after its last repair.
    """
    failed = {url: error for url, error in cluster.urls.items() if error}
    for url, error in failed.items():
        evidence = ("requested from the machine that runs Kuberevive",)
        yield Found(
            "critical", f"the required URL {url} fails: {error}", evidence, object=f"url/{urlsplit(url).netloc}"
        )
    if not failed:
        yield Ok() if cluster.urls else NotApplicable("no URL is required")
