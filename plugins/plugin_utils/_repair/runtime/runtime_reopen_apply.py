"""Restarts the container runtime on its mounted store, and tests again what has failed."""

from __future__ import annotations

from collections.abc import Iterator

from ..._diagnose.common.enumerations import briefly
from ..._diagnose.comparisons.hidden import FOLLOWS, pods_without_container
from ..._diagnose.edits.components import RUNTIME
from ..._transport.waiting import wait
from ...model import Finding, Step
from ..step_report import StepResult
from ..work import Work
from .runtime_reopen_plan import ReopenArgs

__all__ = ["apply"]

_SECONDS = 120  # for the kubelet to start its pods, and to report on them


def apply(work: Work, step: Step[ReopenArgs]) -> Iterator[StepResult]:
    """Restart the runtime. Fail if its pods still do not start, unless another repair is left for that."""
    restarted = work.outcome(work.pipe("runtime_reopen.sh", step.args), step.title)
    yield restarted
    if restarted.failed:
        return
    left: list[Finding] = []

    def still_failing() -> str:
        diagnosis, cluster = work.diagnosis_now()
        left[:] = (found for found in diagnosis.findings if found.host == work.host and found.code in FOLLOWS[RUNTIME])
        failing = [*(found.code for found in left), *pods_without_container(cluster.node(work.host))]
        return briefly(failing) if failing else ""

    failing = wait(_SECONDS, still_failing)
    opened = f"{step.args['unit']} uses the store at {step.args['mount']} now"
    if not failing:
        yield StepResult(lines=(f"{opened}, and what had failed works",))
    elif any(found.repair for found in left):
        yield StepResult(lines=(f"{opened}; that store needs a repair of its own: {failing}",))
    else:
        yield StepResult(failed=f"{step.title}: {opened}, but this still fails for another reason: {failing}")
