"""Ends a trial that its own step has left open: tests the goal, and undoes a change that has not met it."""

from __future__ import annotations

import base64
import json
from collections.abc import Iterator
from dataclasses import replace

from ansible.errors import AnsibleError

from ..._transport.answer import Answer
from ..._transport.waiting import wait
from ...codec import from_plain
from ...model import Step
from ..consents import TAKE_BACK
from ..lost_files.file_trial import take_trials
from ..step_report import StepResult
from ..trial import Marks
from ..trial_goal import Goal, RemadeFile, Standing, standing
from ..work import StepRefused, Work
from . import run_undo
from .undo import Undo

__all__ = ["after_start", "end_trial"]

_PATIENCE = 60  # seconds, as in the trial itself
# Seconds within which a failure is taken for the one that the change was to repair.
_SAME_OUTAGE = 3600


def after_start(work: Work, step: Step, start: StepResult) -> StepResult:
    """End the trials of the files that have waited for this step to start their component. Return the whole result."""
    ended = StepResult()
    for name in take_trials(work, step.kind):
        if not start.failed:
            Marks(work, step.title, name, "", [work.host]).close("stays")
            continue
        try:
            for part in end_trial(work, step, work.store.run_id, name):
                ended = ended.then(part)
                if part.failed:
                    break
        except (StepRefused, AnsibleError) as error:  # the mark stays, and the failed start must still be reported
            ended = ended.then(StepResult(lines=(str(error),)))
    return replace(start.then(ended), failed="; ".join(filter(None, (start.failed, ended.failed))))


def end_trial(work: Work, step: Step, run: str, name: str, *, may_take_back: bool = False) -> Iterator[StepResult]:
    """End one trial of that run. may_take_back: the operator has given TAKE_BACK."""

    def mark(do: str) -> Answer:
        return work.pipe("trial_mark.sh", {"do": do, "id": run, "name": name}, 60)

    found = mark("read")
    yield work.outcome(found, step.title)
    if "age" not in found.values:  # it has ended since the inspection
        return
    title, goal = _noted(found.values.get("note", ""))
    file = goal.file if goal else None
    change = f'the change of run {run} ("{title}")'
    problem, untested = _tested(work, goal) if goal else Standing("its mark is damaged, so it cannot be tested")
    if untested:
        yield StepResult(lines=(f"{change} stays in force without a test: {untested}",))
        return
    if not problem:
        why = f"no error is about {file.path}" if file else "what it was to repair works"
        yield work.outcome(mark("stays"), step.title).then(StepResult(True, (f"{change} is not taken back: {why}",)))
        return
    undo = run_undo.read(work, run, (), work.cluster_known(), trial=name, spares_etcd=file is not None)
    if undo.kept:
        raise StepRefused("not_undone", f"{change} is NOT taken back, although {problem}: {undo.kept[0][1]}")
    if file:
        undo = _only(undo, file)
    if "rebooted" in found.values:
        undo = replace(undo, kernel=())
    due = run_undo.describe_changes(undo)
    is_same_outage = goal and "rebooted" not in found.values and 0 <= int(found.values["age"]) < _SAME_OUTAGE
    if due and not is_same_outage and not may_take_back:
        why = f"{change} was never proven, and {problem}, perhaps for another reason. To take it back: {'; '.join(due)}"
        raise StepRefused("consent", why, TAKE_BACK)
    run_undo.check_kubelets(work, undo, work.cluster_known())
    if due and file and file.component == "kubelet" and not file.ends_provisional:
        # systemd would start it again, and without its flags or settings it may end all pods.
        yield work.outcome(work.pipe("kubelet_stop.sh", {}), step.title)
    yield from run_undo.carry_out(work, step.title, run, undo, work.cluster_known())
    line = f"{change} was taken back, because {problem}" if due else f"nothing is left of {change}"
    yield replace(work.outcome(mark("back"), step.title), changed=True, lines=(line,))


def _only(undo: Undo, file: RemadeFile) -> Undo:
    """Return the undo of this file alone, which restarts nothing. The component needs the step's other files."""
    back, away = (tuple(path for path in paths if path == file.path) for paths in (undo.back, undo.away))
    return Undo(back=back, away=away)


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
