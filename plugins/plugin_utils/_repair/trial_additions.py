"""Try a second correction together with a change that has not helped alone, because one path may have two faults.

The cluster is diagnosed again while the change is in force, since the first fault often hides the second.
The further correction is an ordinary step with its own consent, journal and report.
It stays only if the criteria of both changes are met, and it may have a further correction of its own.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from contextlib import nullcontext
from datetime import datetime, timezone
from typing import NamedTuple

from .._diagnose.causes import causes_of
from ..codec import to_plain
from ..model import Cluster, Diagnosis, Refusal, Step, by_key
from .step_report import StepResult
from .work import OpenTrial, Work

__all__ = ["FURTHER_CORRECTION_KINDS", "try_further_correction", "was_added_to_trial"]

# These repairs can always take their change back. config_revert cannot once it has started a component that was down.
FURTHER_CORRECTION_KINDS = ("packet_path", "firewall_allow", "connection_setting", "network_revert", "object_change")
_MOST = 4  # changes in one trial
_NOTE = "additions"


class _Tried(NamedTuple):
    """A step that this run has applied as a further correction."""

    id: str
    title: str
    has_stayed: bool
    ended: datetime


def _tried(work: Work) -> tuple[_Tried, ...]:
    return tuple(work.store.note(_NOTE) or ())


def was_added_to_trial(work: Work, step: Step) -> bool:
    """Tell whether the step's work was done as the further correction of another step since the step was planned."""
    if step.kind not in FURTHER_CORRECTION_KINDS or not step.seen_at:
        return False
    planned = datetime.fromisoformat(step.seen_at)
    return any(each.id == step.id and each.has_stayed and each.ended > planned for each in _tried(work))


def try_further_correction(work: Work, trials: Sequence[OpenTrial]) -> StepResult:
    """Apply a further correction of the failure that these trials are about. The part has changed if that one stays.

    If the correction lacks its consent, the part has that consent and the diff.
    """
    if len(trials) >= _MOST or any(each.step.phase == "etcd" or each.criterion.blamed is None for each in trials):
        return StepResult()
    known = len(_tried(work))
    # Steps on several nodes may need the same further correction. One that runs already has the lock.
    with nullcontext() if len(trials) > 1 else work.store.locked(_NOTE):
        if any(each.has_stayed for each in _tried(work)[known:]):
            return StepResult(changed=True)
        diagnosis, cluster = work.diagnosis_now()
        steps, refusals = _corrections(diagnosis, cluster, trials)
        addition = next((each for each in steps if _is_free(work, each, trials)), None)
        if addition is None:
            return next((_question(each) for each in refusals if each.consent), StepResult())
        has_stayed = work.apply_further_correction(addition, tuple(trials))
        tried = _Tried(addition.id, addition.title, has_stayed, datetime.now(timezone.utc))
        work.store.put_note(_NOTE, (*_tried(work), tried))
    return StepResult(has_stayed, (f"tried together with a step on {addition.host}: {addition.title}",))


def _corrections(
    diagnosis: Diagnosis, cluster: Cluster, trials: Sequence[OpenTrial]
) -> tuple[list[Step], list[Refusal]]:
    """Return the steps and the refusals whose findings explain why a criterion is not met."""
    known = by_key(diagnosis.findings)
    blaming = filter(None, (each.criterion.blamed for each in trials))
    blamed = {name for blame in blaming for name in blame(cluster, diagnosis.findings)} & known.keys()
    blamed |= {cause.id for name in blamed for cause in causes_of(known[name], known)}

    def is_correction(repair: Step | Refusal) -> bool:
        is_blamed = any(f"{code}@{repair.host}" in blamed for code in repair.codes)
        return repair.kind in FURTHER_CORRECTION_KINDS and is_blamed and not cluster.node(repair.host).outside

    return list(filter(is_correction, diagnosis.steps)), list(filter(is_correction, diagnosis.refusals))


def _is_free(work: Work, step: Step, trials: Collection[OpenTrial]) -> bool:
    """Tell whether the step may run now: it was not tried, runs nowhere else, and waits for no other step."""
    own = [each.step for each in trials]
    return not (
        any(each.id == step.id and to_plain(each.args) == to_plain(step.args) for each in own)
        or any((each.id, each.title) == (step.id, step.title) for each in _tried(work))
        or step.id in {each.id for each in work.store.unfinished()} - {each.id for each in own}
        or step.args.get("relies_on")
        or step.args.get("unheld")
        or (work.has_tags and step.phase != own[0].phase)
    )


def _question(refusal: Refusal) -> StepResult:
    why = f"The same failure has another cause on {refusal.host}, so run again to try both: {refusal.reason}"
    return StepResult(failed=why, diff=refusal.diff, consent=refusal.consent, bound_consent=refusal.bound_consent)
