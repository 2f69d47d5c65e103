"""Ends the trials of an interrupted run: tests each goal again, and undoes a change that has not met it."""

from __future__ import annotations

import base64
import json
from collections.abc import Iterator
from dataclasses import replace

from ..._transport.answer import Answer
from ..._transport.waiting import wait
from ...codec import from_plain
from ...model import Step
from ..step_report import StepResult
from ..trial_goal import Goal, Standing, standing
from ..work import StepRefused, Work
from . import run_undo
from .trial_close_plan import TAKE_BACK, CloseArgs

__all__ = ["apply"]

_PATIENCE = 60  # seconds, as in the trial itself
# Seconds within which a failure is taken for the one that the change was to repair.
_SAME_OUTAGE = 3600


def apply(work: Work, step: Step[CloseArgs]) -> Iterator[StepResult]:
    """End one trial after the other."""
    for run, name in step.args["trials"]:
        yield from _close(work, step, run, name)


def _close(work: Work, step: Step[CloseArgs], run: str, name: str) -> Iterator[StepResult]:
    def mark(do: str) -> Answer:
        return work.pipe("trial_mark.sh", {"do": do, "id": run, "name": name}, 60)

    found = mark("read")
    yield work.outcome(found, step.title)
    if "age" not in found.values:  # it has ended since the inspection
        return
    title, goal = _noted(found.values.get("note", ""))
    change = f'the change of run {run} ("{title}")'
    problem, untested = _tested(work, goal) if goal else Standing("its mark is damaged, so it cannot be tested")
    if untested:
        yield StepResult(lines=(f"{change} stays in force without a test: {untested}",))
        return
    if not problem:
        yield work.outcome(mark("stays"), step.title).then(
            StepResult(True, (f"{change} is not taken back: what it was to repair works",))
        )
        return
    undo = run_undo.read(work, run, (), work.cluster_known(), trial=name)
    if undo.kept:
        raise StepRefused("not_undone", f"{change} is NOT taken back, although {problem}: {undo.kept[0][1]}")
    if "rebooted" in found.values:
        undo = replace(undo, kernel=())
    due = run_undo.describe_changes(undo)
    is_same_outage = goal and "rebooted" not in found.values and 0 <= int(found.values["age"]) < _SAME_OUTAGE
    if due and not is_same_outage and not step.args["may_take_back"]:
        why = f"{change} was never proven, and {problem}, perhaps for another reason. To take it back: {'; '.join(due)}"
        raise StepRefused("consent", why, TAKE_BACK)
    run_undo.check_kubelets(work, undo, work.cluster_known())
    yield from run_undo.carry_out(work, step.title, run, undo, work.cluster_known())
    line = f"{change} was taken back, because {problem}" if due else f"nothing is left of {change}"
    yield replace(work.outcome(mark("back"), step.title), changed=True, lines=(line,))


def _noted(coded: str) -> tuple[str, Goal | None]:
    """Return the title and the goal in a mark. A power cut may have damaged it."""
    try:
        note = json.loads(base64.b64decode(coded))
        return str(note["title"]), from_plain(Goal, note["goal"])
    except (ValueError, TypeError, KeyError):
        return "unknown", None


def _tested(work: Work, goal: Goal) -> Standing:
    """Wait while the goal fails, and return its last standing."""
    seen: list[Standing] = []
    known = {node.name for node in work.cluster_known().hosts}  # a mark names no host outside the inventory

    def problem() -> str:
        if hosts := sorted({each[0] for each in (*goal.connections, *goal.ports)} & known):
            work.inspect_again(hosts)
        findings = work.findings_now()
        seen.append(standing(goal, work.cluster_known(), findings))
        return seen[-1].problem

    wait(_PATIENCE, problem)
    return seen[-1]
