"""The result of the module judge: the plan and a summary of the findings, as plain data for the playbooks."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import Any

from .._diagnose.views.leases import leaders
from .._repair import registry
from .._repair.guards.kubelet_gate.put_off import put_off_hosts
from .._repair.planner.plan import rounds
from .._repair.planner.visits import order
from .._repair.step_report import StepReport
from .._report import report
from .._run import proving, recovery_wait
from ..codec import to_plain
from ..model import Cluster, Diagnosis
from .reporting import Report

__all__ = ["result_of"]

_OTHERS = 20  # workers whose logs are kept: hundreds fail for the same reason


def result_of(diagnosis: Diagnosis, shown: Report, phases: Sequence[str], put_off: Collection[str]) -> dict[str, Any]:
    """Return the task's result. What is run comes from `diagnosis`, never from the forecast in `shown`.

    put_off: the hosts whose kubelets were left for later, because no API server answered in their phase.
    """
    cluster, (state, ending) = shown.cluster, shown.end
    findings = shown.diagnosis.findings
    return {
        **_plan(diagnosis, cluster, phases, shown.inside, put_off),
        **_waiting(diagnosis, cluster, shown.done, phases),
        "findings": [{"code": f.code, "host": f.host, "severity": f.severity} for f in findings],
        "critical": len(shown.diagnosis.critical),
        "warning": sum(f.severity == "warning" for f in findings),
        "unknown": [
            {"code": o.code, "host": o.host, "why": o.why, "vital": bool(o.vital)} for o in shown.diagnosis.unknown
        ],
        "keep_logs_of": _log_sources(diagnosis, cluster),
        "evidence": shown.evidence if shown.inquiry else "",
        "not_reached": [f.host for f in diagnosis.findings if f.code == "host.unreachable"],
        "done": len(shown.done),
        "phases": list(phases),
        "canary_on": proving.canary_hosts(shown.diagnosis, cluster, shown.inside),
        "has_api": any(n.apiserver is not None and n.apiserver.serves for n in cluster.masters),
        "has_canaries": any(canary.name for canary in cluster.pod_canaries.values()),
        "state": state,
        "ending": ending,
    }


def _plan(
    diagnosis: Diagnosis, cluster: Cluster, phases: Sequence[str], inside: Collection[str], put_off: Collection[str]
) -> dict[str, Any]:
    """Return the result fields that tell the playbooks which steps to run, and on which hosts."""
    steps = [step for step in proving.steps_of(diagnosis, cluster, phases, put_off) if step.host in inside]
    per_host: dict[str, list[dict[str, Any]]] = {}
    for step in steps:
        alone = registry.KINDS[step.kind].is_alone(step.args)
        per_host.setdefault(step.host, []).append({**to_plain(step), "alone": alone})
    return {
        "steps": per_host,
        "kinds": list(dict.fromkeys(step.kind for step in steps)),
        "rounds": rounds(steps),
        "order": order(diagnosis, leaders(cluster), {n.name for n in cluster.workers if not cluster.is_etcd_host(n)}),
        "has_put_off": bool(put_off or put_off_hosts(diagnosis)),
        "refused": [to_plain(r) for r in diagnosis.refusals],
    }


def _waiting(
    diagnosis: Diagnosis, cluster: Cluster, done: Sequence[StepReport], phases: Sequence[str]
) -> dict[str, Any]:
    """Return the result fields that tell the playbooks whether waiting can still help, and what is awaited."""
    findings = recovery_wait.expected(diagnosis.findings, cluster, done)
    expected = replace(diagnosis, findings=findings)
    cannot_settle = report.cannot_settle(expected) and not recovery_wait.others_may_recover(expected, cluster)
    repaired = recovery_wait.repaired(cluster, done)
    if proving.LAST_PHASE in phases:  # its steps come before the next wait
        repaired |= {(step.host, code) for step in proving.late_steps(diagnosis, cluster) for code in step.codes}
    is_moving = any(f.settling for f in findings) or recovery_wait.is_unproven_yet(diagnosis, cluster)
    return {
        "settling": sum(f.settling for f in diagnosis.findings) + recovery_wait.is_unproven_yet(diagnosis, cluster),
        "stuck": recovery_wait.stuck(findings, repaired, phases),
        "stuck_on": recovery_wait.stuck_on(findings, repaired, phases),
        "cannot_settle": cannot_settle,
        "may_change": not cannot_settle and (recovery_wait.has_repaired(cluster) or is_moving),
        "is_idle": not (done or diagnosis.steps or is_moving),
        "awaits_restore": recovery_wait.awaits_restore(diagnosis),
        "awaits_api": recovery_wait.awaits_api(diagnosis, cluster),
    }


def _log_sources(diagnosis: Diagnosis, cluster: Cluster) -> list[str]:
    """Return the hosts whose logs explain the failure: the control plane, and some other hosts with findings."""
    masters = [n.name for n in cluster.control_plane]
    others = dict.fromkeys(f.host for f in diagnosis.findings if f.host not in masters)
    return [*masters, *list(others)[:_OTHERS]]
