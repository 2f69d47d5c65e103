"""Change the address of the pods' bridge on trial."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ...model import Step
from ..step_report import StepResult
from ..trial import Act, on_trial
from ..trial_criteria import findings_gone
from ..work import Work
from .bridge_address_plan import BridgeArgs

__all__ = ["apply"]

_SECONDS = 120  # for the waiting pods to get their sandboxes


def apply(work: Work, step: Step[BridgeArgs]) -> Iterator[StepResult]:
    """Set the address, and put the old one back unless the pods then start."""

    def run(*, back: bool) -> Iterator[StepResult]:
        yield work.outcome(work.pipe("bridge_address.sh", {**step.args, "back": back}), step.title)

    bridge = step.args["bridge"]
    act = Act(lambda: run(back=False), lambda is_certain: run(back=True), f"the new address of {bridge}")
    criterion = replace(findings_gone(work, {"kubelet.pods_stuck": ""}), seconds=_SECONDS)
    part = on_trial(work, step, [act], criterion).part
    yield part
    if part.changed and not part.failed:
        yield StepResult.leaving(
            f"delete the pods of this node whose addresses are outside {step.args['address']}, if any"
        )
