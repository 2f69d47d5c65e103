"""A run's final state and exit reason, and report.json. Pure but for save() and put()."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable
from dataclasses import replace
from pathlib import Path

from .._diagnose.applications.census import census
from .._diagnose.applications.containers import container_census
from .._diagnose.applications.following import CODES as OF_WORKLOADS
from .._diagnose.cold.answers import RebootDiagnosis
from .._diagnose.common.clues import Clues
from .._diagnose.common.enumerations import briefly
from .._diagnose.common.grouping import grouped
from .._diagnose.common.node_gates import expected_down
from .._diagnose.common.sizes import counted
from .._diagnose.health_tests.table import table
from .._diagnose.upgrade.version_table import version_table
from .._diagnose.views.backups import last_backup
from .._diagnose.views.coverage import coverage
from .._repair.step_report import StepReport
from .._run.recovery_wait import NO_OBSTACLE
from .._run.rerun import DEFAULT
from ..codec import to_plain
from ..model import Cluster, Diagnosis, Node, Outcome, Refusal, Step
from . import reboot_text
from .consequences import with_consequences
from .data.repairs import Repairs
from .data.shapes import Joined, NoCauseData, NodeData, ReportData, RunOutcome, RunState, SummaryData
from .own_files import report_path, with_checksum
from .page.connections import plain_paths
from .private_file import private_file
from .terminal import Tone, plain
from .what_changed import what_changed

__all__ = [
    "COULD_NOT_TELL",
    "NOT_ATTEMPTED",
    "REFUSED",
    "REPAIRS",
    "SKIPPED",
    "UNDECIDED",
    "WORKLOAD_DOWN",
    "cannot_settle",
    "end",
    "is_only_unseen",
    "nodes",
    "not_attempted",
    "outcome",
    "packages",
    "put",
    "repairs_title",
    "save",
    "skipped",
    "tone",
    "verdict",
]

# The headings to which next steps refer.
COULD_NOT_TELL = "Could not tell"
REFUSED = "Refused repairs"
REPAIRS = "Repairs in this run"
UNDECIDED = "Not possible yet"
NOT_ATTEMPTED = "Not attempted, and left for another run:"
SKIPPED = "Skipped, because another repair of their node did not succeed:"
# The state after a good renewal, if nothing is critical but applications that were down before.
WORKLOAD_DOWN: RunState = "workload_down"
_OUTCOMES: dict[RunState, RunOutcome] = {
    "healthy": "ok",
    WORKLOAD_DOWN: "ok",
    "broken": "broken",
    "not_proven": "unproven",
    "undone": "repair_pending",
    "predicted": "repair_pending",
}
_UNSEEN = ("host.unreachable", "host.distribution")
_NOT_PROVEN = "not proven healthy"
_OF_OBJECTS = (*OF_WORKLOADS, "workload.load_balancer_down")  # codes that are named with their object
_NAMED = 5  # the most items to name in one sentence


def cannot_settle(diagnosis: Diagnosis) -> bool:
    """Tell whether waiting is futile: a critical finding neither resolves by itself nor has a cause that does."""
    settling = {f.id for f in diagnosis.findings if f.settling}
    return any(
        f.severity == "critical" and not f.settling and f.cause not in settling and f.code not in NO_OBSTACLE
        for f in diagnosis.findings
    )


def end(
    diagnosis: Diagnosis, would: int, done: Collection[StepReport] = (), repairs: bool = False
) -> tuple[RunState, str]:
    """Return the cluster's final state (docs/report.md), and why the exit code is 2, or "" if it is 0.

    `would` counts the steps that --check predicted, and `done` holds the step reports. Set `repairs` at the end of a
    run that repairs what it can.
    """
    state, sentence = _end(diagnosis, would, done, repairs)
    if isinstance(diagnosis, RebootDiagnosis):
        state, sentence = _end_of_reboot(diagnosis, (state, sentence))
    return state, plain(sentence)


def _end(diagnosis: Diagnosis, would: int, done: Collection[StepReport], repairs: bool) -> tuple[RunState, str]:
    """Return how the run ended, such as "broken" or "healthy", and the message that explains it."""
    if diagnosis.down_before:
        others = tuple(finding for finding in diagnosis.findings if finding not in diagnosis.down_before)
        if _end(replace(diagnosis, findings=others, down_before=()), would, done, repairs)[0] == "healthy":
            return WORKLOAD_DOWN, ""
    if diagnosis.critical:
        causes = _root_causes(diagnosis)
        return (
            "broken",
            f"{counted(diagnosis.critical, 'critical finding')}: {causes}. The report above gives the details.",
        )
    if would:
        return (
            "predicted",
            f"--check: a run would make {counted(range(would), 'repair')} (listed above); nothing was changed.",
        )
    left = {(f.code, f.host) for f in diagnosis.findings}
    undone = [s for s in done if s.undone and any((c, s.host) in left for c in s.codes)]
    if undone:
        steps = _first_few([f"{s.host}: {s.msg or s.title}" for s in undone])
        what = counted(
            undone,
            "repair failed or was refused, and its problem is",
            "repairs failed or were refused, and their problems are",
        )
        return "undone", f"{what} still there: {steps}"
    unrenewed = [r for r in diagnosis.refusals if repairs and _is_renewal(r)]
    if unrenewed:  # otherwise a scheduled job would stay silent until the certificates expire
        reasons = _first_few([f"{r.host}: {r.reason}" for r in unrenewed])
        return "undone", f"certificates that expire soon could not be renewed: {reasons}"
    if diagnosis.unproven:
        what = counted(diagnosis.unproven, "vital check")
        return (
            "not_proven",
            f"{_NOT_PROVEN}: {what} without a result{_missing_tools(diagnosis.unproven)}. "
            "The report above gives the reasons.",
        )
    return "healthy", ""


def _end_of_reboot(diagnosis: RebootDiagnosis, usual: tuple[RunState, str]) -> tuple[RunState, str]:
    """Let the answers of check-reboot decide: a finding on a node outside --limit does not count."""
    states: dict[str, RunState] = {"would_not_come_back": "broken", "could_not_tell": "not_proven"}
    if state := states.get(diagnosis.outlook.state):
        return state, f"{reboot_text.summary(diagnosis.outlook)}. The report above gives the reasons."
    if usual[0] in ("predicted", "undone"):
        return usual
    if any(answer.has_untried_risk for answer in diagnosis.outlook.answers):
        return "not_proven", f"{reboot_text.summary(diagnosis.outlook)}. No boot is known to have survived that risk."
    return "healthy", ""


def _is_renewal(refusal: Refusal) -> bool:
    return refusal.kind == "certs_renew" or any(code.endswith("_cert_near_expiry") for code in refusal.codes)


def not_attempted(diagnosis: Diagnosis, done: Collection[StepReport]) -> list[Step]:
    """Return the planned steps that the run never tried, except on nodes where a repair failed or was refused.

    The node was unreachable at the step's turn, the step was planned too late, or the playbook lacks its phase. A
    failure or refusal has to be resolved first: see skipped.
    """
    stopped = {step.host for step in done if step.undone}
    return [step for step in _untried(diagnosis, done) if step.host not in stopped]


def skipped(diagnosis: Diagnosis, done: Collection[StepReport]) -> list[Step]:
    """Return the untried steps on nodes where a repair has failed or was refused."""
    stopped = {step.host for step in done if step.undone}
    return [step for step in _untried(diagnosis, done) if step.host in stopped]


def _untried(diagnosis: Diagnosis, done: Collection[StepReport]) -> list[Step]:
    """Return the planned steps that were not attempted."""
    tried = {(step.kind, step.host) for step in done}
    return [step for step in diagnosis.steps if (step.kind, step.host) not in tried]


def save(
    directory: Path,
    diagnosis: Diagnosis,
    cluster: Cluster,
    *,
    would: int,
    done: Collection[StepReport],
    run_id: str,
    repairs: bool = False,
    no_cause: Joined[Clues, NoCauseData] | None = None,
    again: Collection[str] = DEFAULT,
    summary: SummaryData | None = None,
) -> str:
    """Write report.json (docs/scripts.md) into the directory (atomically) and return its path."""
    state, ending = end(diagnosis, would, done, repairs)
    about, last, forecast = Repairs(diagnosis, cluster, done, again), last_backup(cluster), diagnosis.forecast
    data: ReportData = {
        "schema": 1,
        "run": run_id,
        "judged_at": cluster.now,
        "verdict": verdict(diagnosis, cluster),
        "outcome": outcome(state, diagnosis),
        "state": state,
        "ending": ending,
        "summary": summary,
        "nodes": nodes(cluster.hosts),
        "not_in_inventory": list(coverage(cluster).unlisted if coverage(cluster).more else ()),
        "last_backup": {"made": last[0], "location": last[1]} if last else None,
        "etcd_files": [Joined(each, {"host": host, "path": path}) for (host, path), each in cluster.salvages.items()],
        "findings": about.findings(diagnosis.findings),
        "accepted": about.findings(diagnosis.accepted),
        "functions": table(cluster, diagnosis.findings),
        "workloads": census(diagnosis, cluster),
        "containers": container_census(cluster),
        "urls": [{"url": url, "answers": not error, "error": error} for url, error in cluster.urls.items()],
        "upgrade": to_plain(version_table(cluster)),
        "no_cause": no_cause,
        "changes": what_changed(diagnosis, cluster),
        "paths": plain_paths(cluster),
        "could_not_tell": diagnosis.unknown,
        "steps": [Joined(step, {"choices": about.choices(step)}) for step in diagnosis.steps],
        "refused": about.refusals(diagnosis.refusals),
        "undecided": about.refusals(diagnosis.undecided),
        "expected": None,
        "done": [Joined(step, {"choices": about.choices(step)}) for step in done],
    }
    if forecast:
        cleared, awaited = about.findings(forecast.cleared), about.findings(forecast.awaited)
        data["expected"] = {"cleared": cleared, "awaited": awaited, "unknown": forecast.unknown}
    if isinstance(diagnosis, RebootDiagnosis):
        data["reboot"] = reboot_text.as_data(diagnosis.outlook)
    return put(directory, "report.json", json.dumps(to_plain(data), indent=2, sort_keys=True) + "\n")


def outcome(state: RunState, diagnosis: Diagnosis) -> RunOutcome:
    """Return the state for scripts, whose values never grow. A failed login proves nothing about the cluster."""
    if state == "broken" and is_only_unseen(diagnosis) and not isinstance(diagnosis, RebootDiagnosis):
        return "unproven"
    return _OUTCOMES[state]


def is_only_unseen(diagnosis: Diagnosis) -> bool:
    """Tell whether the critical findings only say that nodes could not be inspected."""
    return all(finding.code in _UNSEEN for finding in diagnosis.critical)


def nodes(looked_at: Collection[Node]) -> list[NodeData]:
    """Describe how each node's inspection went, for a JSON report."""
    return [
        {"name": n.name, "groups": list(n.groups), "reachable": n.reachable, "why": n.why, "sections": n.sections}
        for n in looked_at
    ]


def put(directory: Path, name: str, text: str) -> str:
    """Write a private report into the directory, and return its path. The file of somebody else is not replaced."""
    path = report_path(directory, name)
    with private_file(path) as file:
        file.write(with_checksum(name, text.encode()))
    return str(path)


# What to do if a tool is missing: the package that most distributions have it in.
_PACKAGES = {
    "base64": "coreutils",
    "ip": "iproute2 (iproute)",
    "journalctl": "systemd",
    "systemctl": "systemd",
    "timeout": "coreutils",
}


def packages(tools: str) -> str:
    """Translate tool names, joined as "a and b", into the packages that provide them."""
    return " and ".join(_PACKAGES.get(tool, tool) for tool in tools.split(" and "))


def _missing_tools(unproven: Collection[Outcome]) -> str:
    """Return " (no TOOL on HOSTS)" for the tools that these checks lacked, or ""."""
    tools = [
        f"no {group[0].lacks} on {_first_few([host for o in group for host in o.on], ', ')}"
        for group in grouped((o.lacks, o) for o in unproven if o.lacks).values()
    ]
    return f" ({'; '.join(tools)})" if tools else ""


def _root_causes(diagnosis: Diagnosis) -> str:
    """List the root causes that are critical or have critical consequences, as "code on nodes"."""
    hosts: dict[str, list[str]] = {}
    for root, consequences in with_consequences(diagnosis.findings):
        if any(finding.severity == "critical" for finding in (root, *consequences)):
            hosts.setdefault(root.code, []).append(root.place if root.code in _OF_OBJECTS else root.host)
    return _first_few([f"{code} on {_first_few(on, ', ')}" for code, on in hosts.items()])


def _first_few(group: Iterable[str], between: str = "; ") -> str:
    """Join the first few distinct items, and count the rest."""
    each = list(dict.fromkeys(group))
    rest = f"{between}and {len(each) - _NAMED} more" if len(each) > _NAMED else ""
    return between.join(each[:_NAMED]) + rest


def repairs_title(done: Collection[StepReport]) -> str:
    """Return the heading for the list of a run's repairs."""
    if not done:
        return "No repair was made."
    return "A run would make these repairs:" if all(step.state == "would" for step in done) else f"{REPAIRS}:"


def tone(diagnosis: Diagnosis) -> Tone:
    """Return the tone, and so the colour, of the verdict."""
    if isinstance(diagnosis, RebootDiagnosis):
        return reboot_text.tone_of(diagnosis.outlook.state)
    if diagnosis.critical:
        return "critical"
    return "warning" if diagnosis.findings or diagnosis.unproven or diagnosis.forecast else "healthy"


def verdict(diagnosis: Diagnosis, cluster: Cluster) -> str:
    """Return the "Verdict:" line that sums up the report."""
    workloads = census(diagnosis, cluster)
    count = f" {workloads.sentence}." if workloads is not None and workloads.total else ""
    down = f" {workloads.down}" if workloads is not None and workloads.down else ""
    return f"Verdict: {'predicted: ' if cluster.predicted else ''}{_verdict(diagnosis, cluster)}{count}{down}"


def _verdict(diagnosis: Diagnosis, cluster: Cluster) -> str:
    """Return the one-sentence summary of the cluster's health, or of the forecast."""
    if isinstance(diagnosis, RebootDiagnosis):
        return f"{reboot_text.summary(diagnosis.outlook)} ({_seen(cluster)})."
    critical = len(diagnosis.critical)
    warnings = counted([f for f in diagnosis.findings if f.severity == "warning"], "warning")
    seen = _seen(cluster) + (f", {counted(diagnosis.accepted, 'accepted finding')}" if diagnosis.accepted else "")
    unknown = f", {counted(diagnosis.unknown, 'unknown result')}" if diagnosis.unknown else ""
    vital = f"{counted(diagnosis.unproven, 'vital check')} without a result" if diagnosis.unproven else ""
    if diagnosis.forecast:
        left = f"{critical} critical, {warnings}" if diagnosis.findings else "no problem"
        return (
            f"{left} left after a run{f', and {vital}' if vital and not critical else ''} "
            f"({seen}; nothing was changed)."
        )
    if not diagnosis.findings:
        if vital:
            return f"{_NOT_PROVEN}, {vital} ({seen})."
        workloads = census(diagnosis, cluster)
        is_idle = workloads is not None and workloads.down and not diagnosis.accepted
        state = "the cluster works, but not every workload" if is_idle else "healthy"
        return f"{state} ({seen}{unknown}{_untested(cluster)})."
    if vital and not critical:
        return f"{warnings}, and {_NOT_PROVEN}: {vital} ({seen})."
    return f"{critical} critical, {warnings} ({seen}{unknown})."


def _seen(cluster: Cluster) -> str:
    """Say how many of the cluster's nodes were inspected, and which were not."""
    count, down = coverage(cluster), expected_down(cluster.settings)
    parts = [f"{count.inspected} of {count.total} nodes inspected"]
    if skipped := [name for name in count.skipped if name not in down]:
        parts.append(f"not {briefly(skipped)}")
    if down:
        parts.append(f"{briefly(sorted(down))} expected down")
    if count.more:
        some = f"{count.more} of " if count.nameless else ""
        parts.append(f"{some}{briefly(count.unlisted)} not in the groups masters and workers")
    if cluster.is_from_archive:
        parts.append(f"from an archive of {cluster.now:%Y-%m-%d %H:%M %Z}")
    return ", ".join(parts)


def _untested(cluster: Cluster) -> str:
    """Return the verdict's remark if new pods or DNS were not tested, or ""."""
    canaries = cluster.pod_canaries.values()
    untested = ["new pods"] if not canaries or any(each.untried for each in canaries) else []
    has_dns = any(row.function == "dns" and row.state == "works" for row in table(cluster, ()))
    if not has_dns and (untested or not all(each.resolved for each in canaries)):
        untested.append("DNS")
    return f"; {' and '.join(untested)} not tested" if untested else ""
