"""Take back bad edits: read each file with its secrets, change it in memory, and send it back."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..primitives.change_lines.change_files import change_files
from ..step_report import StepResult
from ..trial_criteria import findings_gone
from ..work import Work
from .config_revert_plan import RevertArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[RevertArgs]) -> Iterator[StepResult]:
    """Take back the edits of one component after the other."""
    for each in step.args["components"]:
        # If the component worked before, its start proves nothing.
        yield change_files(work, step, each, findings_gone(work, each["suspected"]))
