"""The trial of a change that is made on suspicion: make it, test it, and take it back unless it has helped.

Never for etcd's members, data or keys: an undo there can lose what was written meanwhile.

Each node that a trial changes has a mark until the trial ends. If the run is interrupted, the next one finds that mark,
and ends the trial (trial_end.py).
"""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from ansible.errors import AnsibleError

from .._diagnose.common.unfinished import trial_name
from .._transport.waiting import wait
from ..codec import to_plain
from ..model import Step
from .step_report import StepResult
from .trial_additions import try_further_correction
from .trial_goal import Goal
from .work import Criterion, OpenTrial, StepStopped, Work

__all__ = ["Act", "Marks", "Tried", "on_trial"]


@dataclass(frozen=True)
class Act:
    """One piece of a change."""

    # Raises StepStopped only if it has changed nothing, or has yielded that change before.
    make: Callable[[], Iterable[StepResult]]
    # None if nothing can be taken back. Its argument is False if make has failed before it reported a change, so that
    # the change may or may not be in force.
    take_back: Callable[[bool], Iterable[StepResult]] | None = None
    # What is left if take_back fails, as a noun.
    what: str = ""
    # Take this back after all other acts, as for pods that must read the restored objects.
    is_last: bool = False
    # The host whose journal records the change; by default, the step's host.
    at: str = ""


class Tried(NamedTuple):
    """The result of a trial."""

    part: StepResult
    # The change was made, did not help, and was taken back completely.
    was_in_vain: bool = False


def on_trial(work: Work, step: Step, change: Iterable[Act], criterion: Criterion) -> Tried:
    """Make the acts of a change in turn, and take them all back if one fails, or unless the criterion is then met.

    Before that, a second correction of the same failure is tried with it (trial_additions.py). An error is only raised
    if nothing was changed; otherwise the part's failure tells it, and names whatever could not be taken back.
    """
    marks = Marks.of(work, step, criterion.goal)
    trial, was_in_vain = _Trial(step.title, marks), False
    try:
        why = trial.make(change)
        if not why and trial.done.changed and (problem := trial.test(work, OpenTrial(step, criterion))):
            why, was_in_vain = f"it did not help: {problem}", True
    except Exception as error:  # a change that cannot be finished or tested must not stay
        if not trial.made and not trial.done.changed:
            marks.close("back")
            raise
        why = _reason(error, step.title)
        trial.question = StepResult(consent=error.consent if isinstance(error, StepStopped) else "")
    if not why:
        marks.close("stays")
        return Tried(trial.done)
    left = trial.take_back()
    if not left:
        marks.close("back")
    if left:
        why = f"the change was NOT taken back, although {why}. Left: {'; '.join(left)}"
    elif trial.made and trial.done.changed:
        why = f"the change was taken back, because {why}"
    failure = replace(trial.question, changed=bool(left), lines=(), failed=f"{step.title}: {why}")
    # The diff of a question is all that its consent covers.
    done = replace(trial.done, diff=()) if failure.diff else trial.done
    return Tried(done.then(failure), was_in_vain and not left)


@dataclass
class Marks:
    """The marks of one trial on the nodes."""

    work: Work
    title: str
    name: str
    note: str
    hosts: list[str] = field(default_factory=list)

    @classmethod
    def of(cls, work: Work, step: Step, goal: Goal) -> Marks:
        """Return the marks of a new trial of the step."""
        note = json.dumps({"title": step.title, "goal": to_plain(goal)})
        return cls(work, step.title, trial_name(step.kind, time.time_ns()), note)

    def open(self, at: str) -> StepResult:
        """Mark the trial on a host, unless that is done."""
        if (host := at or self.work.host) in self.hosts:
            return StepResult()
        self.hosts.append(host)
        return self._run(host, {"do": "open", "note": self.note})

    def close(self, how: str) -> None:
        """Remove the marks. A mark that stays does no harm: the next run tests the goal, and removes it."""
        for host in self.hosts:
            with suppress(AnsibleError, StepStopped):
                self._run(host, {"do": how})

    def _run(self, host: str, args: dict[str, str]) -> StepResult:
        at = "" if host == self.work.host else host
        return self.work.outcome(self.work.pipe("trial_mark.sh", {**args, "name": self.name}, 60, at), self.title)


@dataclass
class _Trial:
    title: str
    marks: Marks
    done: StepResult = field(default_factory=StepResult)
    # The acts that have to be taken back, each with whether it has reported a change.
    made: list[tuple[Act, bool]] = field(default_factory=list)
    # Has the consent with which the trial would get further, and its diff.
    question: StepResult = field(default_factory=StepResult)

    def make(self, change: Iterable[Act]) -> str:
        """Make the acts until one fails. Return why it has failed, or ""."""
        for act in change:
            if act.take_back is not None and (why := self._add(self.marks.open(act.at))):
                return why
            has_changed, is_known = False, False
            try:
                for part in act.make():
                    has_changed |= part.changed
                    if why := self._add(part):
                        return why
                is_known = True
            except StepStopped:
                is_known = True
                raise
            finally:  # an act that has lost its answer may have been made
                if act.take_back is not None and (has_changed or not is_known):
                    self.made.append((act, has_changed))
        return ""

    def test(self, work: Work, own: OpenTrial) -> str:
        """Return the problem that is left, or "". A further correction must also solve those of the outer trials."""
        trials = (*work.open_trials, own)

        def problem_left() -> str:
            for each in trials:
                each.criterion.prepare()
            seconds = max(each.criterion.seconds for each in trials)
            return wait(seconds, lambda: next(filter(None, (each.criterion.problem() for each in trials)), ""))

        if not (problem := problem_left()):
            return ""
        addition = try_further_correction(work, trials)
        self.done, self.question = self.done.then(StepResult(lines=addition.lines)), addition
        return problem_left() if addition.changed else ". ".join(filter(None, (problem, addition.failed)))

    def take_back(self) -> list[str]:
        """Try to take back each act, the last one first. Return what is left, each with the reason."""
        left = []
        due = sorted(self.made, key=lambda each: not each[0].is_last)
        for act, is_certain in reversed(due):
            try:
                whys = [self._add(part) for part in act.take_back(is_certain)] if act.take_back else []
            except Exception as error:  # the other acts must still be taken back
                whys = [_reason(error, self.title)]
            if why := next(filter(None, whys), ""):
                left.append(f"{'' if is_certain else 'perhaps '}{act.what} ({why})")
        return left

    def _add(self, part: StepResult) -> str:
        """Note what a part has done, and return why it has failed, or ""."""
        self.done = self.done.then(replace(part, failed=""))
        return part.failed.removeprefix(f"{self.title}: ")


def _reason(error: Exception, title: str) -> str:
    is_expected = isinstance(error, AnsibleError | StepStopped) and str(error)
    return str(error).removeprefix(f"{title}: ") if is_expected else f"{type(error).__name__} was raised: {error}"
