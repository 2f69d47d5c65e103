"""What a step has done: of each of its parts, and of the whole as the report has it. Pure."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import datetime
from typing import Literal

from ..model import Step
from .registry import KINDS

__all__ = ["Part", "StepReport", "StepState", "Wait"]

StepState = Literal["would", "done", "failed", "refused"]  # would: --check only recorded it


@dataclass(frozen=True)
class Part:
    """What a part of a step has done."""

    changed: bool = False
    lines: tuple[str, ...] = ()  # one sentence for each thing
    backup: str = ""  # the directory on the node that keeps what was there before
    failed: str = ""  # why it did not finish, or empty
    diff: tuple[str, ...] = ()  # "PATH" and the lines of it that differ, with - or + before them; never a secret
    consent: str = ""  # the name in kuberevive_allow with which it would not have failed

    def then(self, part: Part) -> Part:
        """Both together."""
        changed, lines = self.changed or part.changed, (*self.lines, *part.lines)
        diff = (*self.diff, *part.diff)
        return Part(changed, lines, part.backup or self.backup, part.failed or self.failed, diff, part.consent)


@dataclass(frozen=True)
class StepReport:
    """A step's entry in the report."""

    kind: str
    host: str
    title: str
    codes: tuple[str, ...]  # the findings it was for
    state: StepState
    lines: tuple[str, ...] = ()
    backup: str = ""
    msg: str = ""  # one sentence
    began: datetime | None = None  # UTC
    ended: datetime | None = None
    diff: tuple[str, ...] = ()  # as in Part
    consent: str = ""  # as in Part
    undoable: bool = False  # rollback.yml would undo it without being asked for it by name

    @classmethod
    def of(cls, step: Step, state: StepState, done: Part) -> StepReport:
        """That of a planned step, from all that its parts have done."""
        msg = done.failed or "; ".join(done.lines) or f"{step.title}: no change was needed"
        if state == "would":
            msg = f"would {step.title}"
        whole = cls(step.kind, step.host, step.title, step.codes, state, done.lines, done.backup, msg)
        undoable = state == "done" and done.changed and step.kind in KINDS and KINDS[step.kind].undo.is_due(step.args)
        return replace(whole, diff=done.diff, consent=done.consent, undoable=undoable)

    @property
    def why(self) -> str:
        """Why it is undone, for a place that has its title and state already."""
        return self.msg.removeprefix(f"{self.title}: ").removeprefix("refused: ")

    @property
    def undone(self) -> bool:
        """Whether it did not run, or did not finish."""
        return self.state in ("failed", "refused")


@dataclass(frozen=True)
class Wait:
    """What a run has waited for on one node."""

    host: str
    began: datetime  # UTC
    ended: datetime
    text: str
