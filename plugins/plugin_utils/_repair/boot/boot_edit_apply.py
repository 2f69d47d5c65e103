"""Copy the lost files from other nodes, then make the changes on the node."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..primitives.put_file.put_back import LostFile, PutBack, put_back
from ..primitives.put_file.sources import backup, copies
from ..step_report import StepResult
from ..work import Work
from .boot_plan import BootArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[BootArgs]) -> Iterator[StepResult]:
    """Make all changes. A file that no node can give is only refused at the end."""
    args = step.args
    if args["changes"]:
        yield work.outcome(work.pipe("boot_views.sh boot_files.sh", {"changes": args["changes"]}), step.title)
    files = [
        LostFile(path, (copies(args["peers"], may_be_program=True), backup), is_secret=True) for path in args["copies"]
    ]
    yield from put_back(work, step, PutBack(files, is_partial=True))
