"""Changes a CNI file on trial."""

from __future__ import annotations

from collections.abc import Iterator

from ..._diagnose.common.enumerations import briefly
from ...model import Step
from ..primitives.replace_pods.pod_replacement import Replacer
from ..step_report import StepResult
from ..trial import Act, on_trial
from ..trial_criteria import health_tests_pass
from ..work import Work
from .network_revert_plan import RevertArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[RevertArgs]) -> Iterator[StepResult]:
    """Correct the file or move it away, and restore it unless that helps."""

    def run(*, back: bool) -> Iterator[StepResult]:
        yield work.outcome(work.pipe("network_revert.sh", {**step.args, "back": back}, 60), step.title)

    act = Act(lambda: run(back=False), lambda is_certain: run(back=True), f"the change of {step.args['path']}")
    part = on_trial(work, step, [act], health_tests_pass(work, ("start_pod", "pod_address"))).part
    yield part
    if part.failed:
        return
    if "replaces" in step.args:
        yield from Replacer(work, step.args, step.args["master"]).replace_all(step.args["replaces"])
    elif pods := step.args["pods"]:
        yield StepResult.leaving(f"delete these pods, which keep the network of that file: {briefly(pods)}")
