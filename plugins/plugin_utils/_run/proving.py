"""The end of a run: where canaries start, how long failed health tests are waited for, and their repairs. Pure."""

from __future__ import annotations

from collections.abc import Collection

from .._diagnose.causes import causes_of
from .._diagnose.common.health_tests import broken_by, shown_by
from .._diagnose.health_tests.large_packets import losses
from .._diagnose.health_tests.node_ports import closed_ports
from .._diagnose.health_tests.ring import sample
from .._diagnose.scheduling.closed_nodes import closed_hosts
from .._diagnose.starting import has_stalled
from .._diagnose.views.leases import heartbeats
from .._diagnose.workloads.addons import unserved
from .._diagnose.workloads.answers import failed_requests
from .._repair.guards.kubelet_gate.put_off import PUT_OFF, second_turn
from .._repair.phases import PHASE
from .._repair.registry import KINDS
from ..model import Cluster, Diagnosis, Finding, Step, by_key
from . import recovery_wait

__all__ = ["LAST_PHASE", "awaited", "canary_hosts", "failing_hosts", "late_steps", "patience", "steps_of"]

# What the option `phases` of judge calls the repairs that follow the canaries.
LAST_PHASE = "functions"
# With this word in that option, only the repairs of what has made a step fail are due.
_CAUSES = "causes"
# What these repair may only show once an API server or a kubelet is back, after their phase.
_OF_OBJECTS = ("rbac_objects", "node_mark", "node_unfence")
_AFTER_CANARIES = (*_OF_OBJECTS, "trial_close")  # the goal of a trial may need a canary for its test
_NO_OBSTACLE = ("webhook_restore", "trial_close")  # their failure says nothing about their node
_SAMPLE = 5  # nodes that get a canary although nothing is known against them
_MOST = 100  # nodes that get a canary because of a finding or a repair
_IDLE = ("kubelet.down", "runtime.down")  # no health test can pass on such a node, so none is made there
_BRIEFLY = 15  # seconds
_ESSENTIAL_POD = "node.essential_pod_down"  # declares no health test, because that depends on the pod


def canary_hosts(diagnosis: Diagnosis, cluster: Cluster, inside: Collection[str]) -> list[str]:
    """Return the nodes that were repaired, have a finding or are not proven, and a sample of the others.

    Unless it was repaired, a node is left out if it is cordoned, or if its kubelet or runtime is down.
    """
    beats = heartbeats(cluster)
    repaired = {host for __, host in cluster.attempts}
    idle = {each.host for each in diagnosis.critical if each.code in _IDLE}
    idle |= {n.name for n in cluster.nodes if beats and (there := beats.object(n)) and there.is_cordoned}
    idle -= repaired
    hosts = [n.name for n in cluster.nodes if n.name in inside and n.reachable and not n.distribution]
    doubted = (*(f.host for f in diagnosis.critical), *(each.host for each in diagnosis.unproven))
    by_urgency = (*doubted, *sorted(repaired), *(f.host for f in diagnosis.findings))
    wanted = [host for host in dict.fromkeys(by_urgency) if host not in idle and host in inside][:_MOST]
    return sample([host for host in hosts if host not in idle], wanted, _SAMPLE)


def failing_hosts(cluster: Cluster, findings: Collection[Finding] = ()) -> list[str]:
    """Return the nodes at either end of a failed request, without logs or a running canary, or closed by a taint.

    Add the nodes of these findings.
    """
    hosts = [host for each in failed_requests(cluster) for host in (each.host, each.destination_host) if host]
    hosts += [host for each in losses(cluster) for host in (each.host, each.destination_host)]
    hosts += [host for each in closed_ports(cluster) for host in (each.host, each.to_host)]
    hosts += [host for host, each in cluster.asked.items() if each.log not in ("", "ok")]
    hosts += [host for host, each in cluster.pod_canaries.items() if each.not_started or each.garbage == "left"]
    hosts += [each.host for each in findings]
    return list(dict.fromkeys((*closed_hosts(cluster), *hosts)))


def steps_of(
    diagnosis: Diagnosis, cluster: Cluster, phases: Collection[str], put_off: Collection[str] = ()
) -> list[Step]:
    """Return the steps that the option `phases` of judge asks for. put_off: the hosts that get a second turn."""
    if PUT_OFF in phases:
        return second_turn(diagnosis, cluster, put_off)
    late = late_steps(diagnosis, cluster) if LAST_PHASE in phases else []
    steps = _with_starts(_cause_steps(diagnosis, cluster), diagnosis) if _CAUSES in phases else diagnosis.steps
    if cluster.asks_next_boot and phases:  # these repairs are made in several passes
        steps = [step for step in steps if _is_untried(step, cluster)]
    return [step for step in steps if not phases or step.phase in phases or step in late]


def _is_untried(step: Step, cluster: Cluster) -> bool:
    """Tell whether the run has not made this kind of step on the host, or one that may leave more to do."""
    state = cluster.attempts.get((step.kind, step.host))
    is_new = state is None or (state == "done" and KINDS[step.kind].is_partial)
    return is_new and not cluster.would(step.kind, step.host)


def late_steps(diagnosis: Diagnosis, cluster: Cluster) -> list[Step]:
    """Return the steps against the causes of failed health tests and steps, idle nodes, and workloads that are down.

    A fault may not have shown in the inspection of its phase. Only a partial repair is made twice.
    """
    known = {each.id: each for each in diagnosis.findings}
    chain = {each.id for each in diagnosis.critical if shown_by(each) or broken_by(each) or each.code in _IDLE}
    chain |= {finding.id for finding in diagnosis.findings if finding.explains}
    while causes := {known[each].cause for each in chain} & known.keys() - chain:
        chain |= causes
    stopped = {host for (kind, host), state in cluster.attempts.items() if state != "done" and kind not in _NO_OBSTACLE}
    due = [
        step
        for step in diagnosis.steps
        if PHASE[step.phase].is_repeatable
        and step.host not in stopped
        and (step.kind in _AFTER_CANARIES or any(f"{code}@{step.host}" in chain for code in step.codes))
        and (KINDS[step.kind].is_partial or (step.kind, step.host) not in cluster.attempts)
    ]
    following = {(KINDS[step.kind].then, step.host) for step in due}
    due += _with_starts(_cause_steps(diagnosis, cluster), diagnosis)
    return [step for step in diagnosis.steps if step in due or (step.kind, step.host) in following]


def _cause_steps(diagnosis: Diagnosis, cluster: Cluster) -> list[Step]:
    """Return the untried steps that repair the cause of what a step has failed to repair on the same host.

    A start that fails may show its own cause, so that the same finding has another repair afterwards.
    """
    known = {each.id: each for each in diagnosis.findings}
    chain: set[str] = set()
    for kind, host in (key for key, state in cluster.attempts.items() if state != "done" and key[0] in KINDS):
        for finding in filter(None, (known.get(f"{case.code}@{host}") for case in KINDS[kind].cases)):
            chain |= {each.id for each in causes_of(finding, known) if each.host == host}
            chain |= {finding.id} if KINDS[kind].starts else set()
    return [
        step
        for step in diagnosis.steps
        if PHASE[step.phase].is_repeatable
        and (step.kind, step.host) not in cluster.attempts
        and any(f"{code}@{step.host}" in chain for code in step.codes)
    ]


def _with_starts(steps: Collection[Step], diagnosis: Diagnosis) -> list[Step]:
    """Return these steps and the planned starts on their hosts, which can succeed after them."""
    hosts = {step.host for step in steps}
    return [step for step in diagnosis.steps if step in steps or (step.host in hosts and KINDS[step.kind].starts)]


def awaited(findings: Collection[Finding]) -> list[Finding]:
    """Return the failures of health tests, and of the pods that they need, that may pass by themselves.

    After an outage, the API reports such a pod as ready until its kubelet is back, so the first wait can miss it.
    """

    def is_obstacle(finding: Finding) -> bool:
        return finding.severity == "critical" and (bool(broken_by(finding)) or finding.code == _ESSENTIAL_POD)

    return [each for each in findings if each.settling and (shown_by(each) or is_obstacle(each))]


def patience(diagnosis: Diagnosis, cluster: Cluster, seconds: int) -> int:
    """Return how many of these seconds the failed health tests are worth waiting for.

    The wait is brief if a repair follows, or if an open problem may explain all that fails: a starting add-on can look
    like a lasting fault.
    """
    if has_stalled(cluster):
        return 0
    findings = recovery_wait.expected(diagnosis.findings, cluster)
    # The pods are asked after the inspection, so an add-on may answer although the facts still call it not ready.
    may_be_starting = recovery_wait.is_unproven_yet(diagnosis, cluster) or recovery_wait.has_repaired(cluster)
    is_behind = may_be_starting and bool(unserved(cluster)) and _has_answers(cluster)
    if not is_behind and not awaited(findings):
        return 0
    is_brief = _is_all_blocked(findings, cluster) or bool(late_steps(diagnosis, cluster))
    return min(seconds, _BRIEFLY) if is_brief else seconds


def _is_all_blocked(findings: tuple[Finding, ...], cluster: Cluster) -> bool:
    """Tell whether a problem is open, and nothing is awaited on a node that has none."""
    blocked = {*recovery_wait.stuck_on(findings), *(each.host for each in findings if each.code == "host.unreachable")}
    if not blocked:
        return False
    known = by_key(findings)
    for finding in awaited(findings):
        root = (finding, *causes_of(finding, known))[-1]
        if root.settling and finding.host not in blocked and not finding.object:
            return False
    # After a repair, an add-on may still show the error of its last attempt.
    broken = () if recovery_wait.has_repaired(cluster) else blocked
    return not any(recovery_wait.starts_addon(node, broken) for node in cluster.nodes if node.name not in blocked)


def _has_answers(cluster: Cluster) -> bool:
    return any(each.questions for each in cluster.asked.values()) and not failed_requests(cluster)
