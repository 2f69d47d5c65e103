"""Change the setting at which a connection fails, and take the change back unless that connection then works."""

from __future__ import annotations

from collections.abc import Iterator

from ..._diagnose.network.failed import works
from ...model import Step
from ..primitives.change_lines.change_files import change_files
from ..step_report import StepResult
from ..trial_additions import was_added_to_trial
from ..trial_criteria import connections_work
from ..work import Work
from .connection_plan import SettingArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[SettingArgs]) -> Iterator[StepResult]:
    """Change one file after the other. Stop if an addition to an earlier change has corrected the other files."""
    for number, each in enumerate(step.args["changes"]):
        if number and was_added_to_trial(work, step):
            return
        part = change_files(work, step, each, connections_work(work, [each["proof"]], works))
        yield part
        if part.failed:
            return
        if each["note"]:
            yield StepResult(lines=(each["note"],))
