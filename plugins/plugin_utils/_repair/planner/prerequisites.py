"""Which planned steps are skipped, because they could only fail after a long wait, or leave a node worse. Pure."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator

from ..._diagnose.accepted import ACCEPT
from ..._diagnose.common.health_tests import SYMPTOMS
from ..._diagnose.comparisons.hidden import FOLLOWS, STORE_HIDDEN, hidden_stores
from ..._diagnose.starting import exits, has_failed, is_restarted_in_vain
from ...model import Cluster, Finding, Refusal, Step
from .. import registry
from .restarts import guard_restart

__all__ = ["skip_futile_steps"]


def skip_futile_steps(
    cluster: Cluster, findings: Collection[Finding], steps: Collection[Step], refusals: Collection[Refusal]
) -> tuple[list[Step], list[Refusal]]:
    """Return the steps that can be applied, and a refusal for each of the others. steps: in the order of the run."""
    known = {finding.id: finding for finding in findings}
    refused = {(each.kind, each.host): each for each in refusals}
    # Where something has changed or will change first, a component may behave differently at its next start.
    changing = {host for __, host in (*cluster.predicted, *cluster.attempts)}
    planned: set[tuple[str, str]] = set()
    before: dict[str, list[Step]] = defaultdict(list)
    after: dict[str, list[Step]] = defaultdict(list)
    for step in steps:
        after[step.host].append(step)
    kept, skipped = [], []
    for step in steps:
        after[step.host].pop(0)
        no = _in_hidden_store(step, cluster)
        no = no or _without_prerequisite(step, cluster, known, planned, refused)
        no = no or _before_its_cause(step, cluster, known, refused)
        no = no or _beside_other_cause(step, findings)
        if no is None and step.host not in changing:
            no = _in_vain(step, cluster)
        decided = no or guard_restart(step, cluster, before[step.host], after[step.host])
        if isinstance(decided, Step):
            planned.add((step.kind, step.host))
            changing.add(step.host)
            before[step.host].append(decided)
            kept.append(decided)
        else:
            refused[step.kind, step.host] = decided
            skipped.append(decided)
    return kept, skipped


def _in_hidden_store(step: Step, cluster: Cluster) -> Refusal | None:
    """Return a refusal if the step repairs what a hidden store explains: it would write to the wrong half."""
    for store in hidden_stores(cluster, step.host):
        if not set(step.codes).isdisjoint(FOLLOWS[store.component]):
            reason = f'"{step.title}" is skipped: {STORE_HIDDEN} must be repaired first'
            return Refusal(step.kind, step.host, step.codes, reason, later=True)
    return None


def _without_prerequisite(
    step: Step,
    cluster: Cluster,
    known: dict[str, Finding],
    planned: Collection[tuple[str, str]],
    refused: dict[tuple[str, str], Refusal],
) -> Refusal | None:
    """Return a refusal if the step needs another repair that has failed or is refused, else None.

    A step that leaves something stopped also has the prerequisites of the step that starts it again.
    """
    kind = registry.KINDS[step.kind]
    for code in (*kind.needs, *(registry.KINDS[kind.then].needs if kind.then else ())):
        chain = list(_with_causes(known.get(f"{code}@{step.host}"), known))
        if accepted := next((f for f in chain if f.accepted and f.repair), None):
            return _behind_accepted(step, accepted)
        repairs = [(f.repair, f.host) for f in chain if f.repair]
        failed = [each for each in repairs if cluster.attempts.get(each) in ("failed", "refused")]
        stopped = [each for each in repairs if each in failed or each in refused]
        if not stopped or any(each in planned and each not in failed for each in repairs):
            continue
        how = "has failed" if cluster.attempts.get(stopped[0]) == "failed" else "is refused"
        reason = f'"{step.title}" is skipped: {code} must be repaired first, and {stopped[0][0]} {how}'
        later = not failed and any(refused[each].later for each in stopped)
        return Refusal(step.kind, step.host, step.codes, reason, later=later)
    return None


def _before_its_cause(
    step: Step, cluster: Cluster, known: dict[str, Finding], refused: dict[tuple[str, str], Refusal]
) -> Refusal | None:
    """Return a refusal if the step starts a unit that has failed, and the repair of the cause waits for a consent."""
    component = registry.KINDS[step.kind].starts
    if not component or not has_failed(cluster.node(step.host), component):
        return None
    for cause in (f for code in step.codes for f in _with_causes(known.get(f"{code}@{step.host}"), known)):
        if cause.accepted and cause.host == step.host and cause.severity == "critical":
            return _behind_accepted(step, cause)
        no = refused.get((cause.repair, step.host)) if cause.host == step.host else None
        if no is not None and no.consent and cause.severity == "critical":
            reason = f'"{step.title}" is skipped: {cause.code} must be repaired first, and {no.kind} is refused'
            return Refusal(step.kind, step.host, step.codes, reason)
    return None


def _beside_other_cause(step: Step, findings: Collection[Finding]) -> Refusal | None:
    """Return a refusal if the step is a last resort, and its node has another problem that may be the cause."""
    if not registry.KINDS[step.kind].is_last_resort:
        return None
    for finding in findings:
        is_root = finding.host == step.host and finding.severity == "critical" and not finding.cause
        # These only say that something else fails, too.
        is_symptom = finding.code in SYMPTOMS or finding.code.startswith(("workload.", "addon.not_ready"))
        if is_root and not is_symptom and not finding.accepted and finding.repair != step.kind:
            reason = f'"{step.title}" is skipped: {finding.code} may be the cause, and must be repaired first'
            return Refusal(step.kind, step.host, step.codes, reason, later=True)
    return None


def _behind_accepted(step: Step, finding: Finding) -> Refusal:
    reason = f'"{step.title}" is skipped: {finding.code} must be repaired first, so remove it from {ACCEPT}'
    return Refusal(step.kind, step.host, step.codes, reason)


def _in_vain(step: Step, cluster: Cluster) -> Refusal | None:
    """Return a refusal if the step only starts a unit that systemd already keeps restarting in vain, else None."""
    node, component = cluster.node(step.host), registry.KINDS[step.kind].starts
    failure = exits(cluster, node, component) if component and is_restarted_in_vain(node, component) else None
    if failure is None:
        return None
    reason = f'"{step.title}" is skipped, because systemd keeps trying that in vain: {failure.cause}'
    return Refusal(step.kind, step.host, step.codes, reason)


def _with_causes(finding: Finding | None, known: dict[str, Finding]) -> Iterator[Finding]:
    """Yield the finding, then each cause in turn up to the root cause."""
    seen: set[str] = set()
    while finding is not None and finding.id not in seen:
        seen.add(finding.id)
        yield finding
        finding = known.get(finding.cause)
