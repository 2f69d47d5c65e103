"""Changes a CNI file on trial."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from ..._diagnose.node_gates import briefly
from ...model import Step
from ..step_report import Part
from ..trial import on_trial
from ..work import Work
from .network_revert_plan import RevertArgs
from .pod_replacement import Replacer

__all__ = ["apply"]


def apply(work: Work, step: Step[RevertArgs]) -> Iterator[Part]:
    """Correct the file or move it away, and restore it unless that helps."""

    def run(*, back: bool) -> Iterator[Part]:
        yield work.outcome(work.pipe("network_revert.sh", {**step.args, "back": back}, 60), step.title)

    yield from on_trial(work, ("start_pod", "pod_address"), partial(run, back=False), partial(run, back=True))
    if "replaces" in step.args:
        yield from Replacer(work, step.args, step.args["master"]).replace_all(step.args["replaces"])
    elif pods := step.args["pods"]:
        yield Part(lines=(f"delete these pods, which keep the network of that file: {briefly(pods)}",))
