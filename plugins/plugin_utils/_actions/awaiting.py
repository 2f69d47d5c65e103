"""Wait while an API server or applications are coming back."""

from __future__ import annotations

import time
from datetime import datetime, timezone

from .._repair.step_report import Wait
from .._run.applications_wait import ApplicationsWait
from .._run.recovery_wait import may_get_api
from ..model import Cluster, Diagnosis
from .evaluate import evaluate
from .reads.read import Scope
from .reads.workloads.applications_read import READ_AT
from .step_base import StepBase

__all__ = ["await_api", "await_applications"]

_PAUSE = 3  # seconds between two reads


def await_api(work: StepBase, scope: Scope, seconds: int) -> tuple[Diagnosis, Cluster]:
    """Inspect the control plane again until an API server works or none can be expected. Return the last evaluation."""
    began, deadline = datetime.now(timezone.utc), time.monotonic() + seconds
    diagnosis, cluster = evaluate(work, scope)
    if not seconds or not may_get_api(diagnosis, cluster):
        return diagnosis, cluster
    work.say("wait", f"waiting up to {seconds} s for an API server, to test the pods before their kubelets restart")
    while may_get_api(diagnosis, cluster) and time.monotonic() < deadline:
        time.sleep(_PAUSE)
        work.inspect_again(())
        diagnosis, cluster = evaluate(work, scope)
    work.store.add_wait(Wait(work.host, began, datetime.now(timezone.utc), "waited for an API server"))
    return diagnosis, cluster


def await_applications(
    work: StepBase, scope: Scope, seconds: int, diagnosis: Diagnosis, cluster: Cluster
) -> tuple[Diagnosis, Cluster]:
    """Read the workloads again until none is worth waiting for, and return the last evaluation."""
    began = datetime.now(timezone.utc)
    repairs = (step.ended for step in work.store.steps() if step.ended and step.state == "done")
    wait = ApplicationsWait(int(began.timestamp()), seconds, max((int(at.timestamp()) for at in repairs), default=0))
    told: list[str] = []
    while reason := wait.reason(diagnosis, cluster):
        if reason not in told:
            told.append(reason)
            work.say("wait", f"waiting while applications make progress, because {reason}")
        time.sleep(_PAUSE)
        work.store.put_note(READ_AT, None)
        diagnosis, cluster = evaluate(work, scope)
    if not told:
        return diagnosis, cluster
    work.store.add_wait(Wait(work.host, began, datetime.now(timezone.utc), f"waited because {told[-1]}"))
    # The nodes' facts are from before the wait. What depended on an application, such as a webhook, may work by now.
    if hosts := [finding.host for finding in diagnosis.findings if finding.settling and not finding.object]:
        work.inspect_again(hosts)
        diagnosis, cluster = evaluate(work, scope)
    return diagnosis, cluster
