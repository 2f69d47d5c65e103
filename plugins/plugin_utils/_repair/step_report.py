"""The results of a step: that of each part, and the step's entry in the report. Pure."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import datetime
from typing import Literal

from ..model import Step
from .binding import bind
from .registry import KINDS

__all__ = ["StepReport", "StepResult", "StepState", "Wait"]

StepState = Literal["would", "done", "failed", "refused"]  # would: --check only recorded it


@dataclass(frozen=True)
class StepResult:
    """What a step has done so far, or what one of its scripts has done."""

    changed: bool = False
    # One sentence for each thing that was done.
    lines: tuple[str, ...] = ()
    # The directory on the node that keeps what was there before.
    backup: str = ""
    # Why the part did not finish, or empty.
    failed: str = ""
    # A file's path, then its changed lines marked with - or +; never a secret.
    diff: tuple[str, ...] = ()
    # The consent with which the part would not have failed.
    consent: str = ""
    # Its bound form, if the consent is for another step than this one.
    bound_consent: str = ""
    # Those of the lines that tell of a change which the next boot may take back.
    passing: tuple[str, ...] = ()
    # Those of the lines that tell of work which is left for the operator.
    to_do: tuple[str, ...] = ()

    def then(self, part: StepResult) -> StepResult:
        """Combine this result with that of the next part."""
        changed, lines = self.changed or part.changed, (*self.lines, *part.lines)
        backup, failed, diff = part.backup or self.backup, part.failed or self.failed, (*self.diff, *part.diff)
        passing, to_do = (*self.passing, *part.passing), (*self.to_do, *part.to_do)
        return StepResult(changed, lines, backup, failed, diff, part.consent, part.bound_consent, passing, to_do)

    @classmethod
    def leaving(cls, *work: str) -> StepResult:
        """Return a result that only says what is left for the operator to do."""
        return cls(lines=work, to_do=work)


@dataclass(frozen=True)
class StepReport:
    """A step's entry in the report."""

    kind: str
    host: str
    title: str
    # The codes of the findings that the step was to repair.
    codes: tuple[str, ...]
    state: StepState
    lines: tuple[str, ...] = ()
    backup: str = ""
    # The result in one sentence.
    msg: str = ""
    # Both times are in UTC.
    began: datetime | None = None
    ended: datetime | None = None
    # As in Part.
    diff: tuple[str, ...] = ()
    # As in Part.
    consent: str = ""
    # Whether rollback.yml would undo the step without being asked for it by name.
    undoable: bool = False
    # The form of the consent that allows only this kind of step on this host.
    bound_consent: str = ""
    # As in Part, if the step is done.
    passing: tuple[str, ...] = ()
    # As in Part, and the step's warnings.
    to_do: tuple[str, ...] = ()
    # The consent on which the step has relied, and its bound form if the operator gave that.
    given_consent: str = ""
    given_bound_consent: str = ""

    @classmethod
    def of(cls, step: Step, state: StepState, done: StepResult) -> StepReport:
        """Build a step's report from the combined result of its parts."""
        msg = done.failed or "; ".join(done.lines) or f"{step.title}: no change was needed"
        if state == "would":
            msg = f"would {step.title}"
        whole = cls(step.kind, step.host, step.title, step.codes, state, done.lines, done.backup, msg)
        undoable = state == "done" and done.changed and step.kind in KINDS and KINDS[step.kind].undo.is_due(step.args)
        bound = done.bound_consent or bind(done.consent, step.kind, step.host)
        whole = replace(
            whole, consent=done.consent, bound_consent=bound, passing=done.passing if state == "done" else ()
        )
        whole = replace(whole, given_consent=step.consent, given_bound_consent=step.bound_consent)
        warnings = step.warnings if state == "done" and done.changed else ()
        lines, to_do = (*done.lines, *warnings), (*done.to_do, *warnings)
        return replace(whole, lines=lines, to_do=to_do, diff=done.diff, undoable=undoable)

    @property
    def changes(self) -> tuple[str, ...]:
        """Return the lines that the report does not list as left to do, or as lasting only until a boot."""
        return tuple(line for line in self.lines if line not in (*self.to_do, *self.passing))

    @property
    def why(self) -> str:
        """Return why the step failed or was refused, without the title and state that begin `msg`."""
        return self.msg.removeprefix(f"{self.title}: ").removeprefix("refused: ")

    @property
    def undone(self) -> bool:
        """Tell whether the step failed or was refused. This does not mean that it was rolled back."""
        return self.state in ("failed", "refused")


@dataclass(frozen=True)
class Wait:
    """What a run has waited for on one node."""

    host: str
    # UTC.
    began: datetime
    ended: datetime
    text: str
