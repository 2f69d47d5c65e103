"""Give containerd the cgroup driver systemd, and have the pods started again."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..edits.config_revert_apply import change_files
from ..step_report import Part
from ..trial_criteria import findings_gone
from ..work import Work
from .runtime_cgroup_plan import CgroupArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[CgroupArgs]) -> Iterator[Part]:
    """Change the file, which only has to let containerd start: the finding stays until the pods have started again."""
    if "edit" in step.args:
        part = change_files(work, step, step.args["edit"], findings_gone(work, {}))
        yield part
        if part.failed:
            return
    args = {**step.args, "edit": "", "restart": "edit" not in step.args}
    yield work.outcome(work.pipe("runtime_lib.sh runtime_cgroup.sh", args), step.title)
