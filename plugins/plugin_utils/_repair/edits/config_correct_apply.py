"""Correct settings on trial: each change stays only if the failure that has pointed at it ends."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from functools import partial

from ..._diagnose.common.enumerations import briefly
from ..._diagnose.common.health_tests import HEALTH_TESTS, Proof
from ..._diagnose.settings.wrong_settings import CODE
from ..._diagnose.workloads.pods import pods_of
from ...model import Step
from ..primitives.change_lines.change_files import change_files
from ..step_report import StepResult
from ..trial import Act
from ..trial_criteria import findings_gone, health_tests_pass
from ..trial_goal import Goal
from ..work import Criterion, StepRefused, Work
from .config_correct_plan import CorrectArgs, CorrectedSetting

__all__ = ["apply"]

_SECONDS = 120  # for a pod to get a sandbox, to start, and to become ready


def apply(work: Work, step: Step[CorrectArgs]) -> Iterator[StepResult]:
    """Correct one setting after the other."""
    for change in step.args["changes"]:
        if change["pods"]:
            restart = Act(partial(_end_sandboxes, work, step, change))
            part = change_files(work, step, change, _pods_ready(work, change), then=[restart])
        elif change["health_test"]:
            part = change_files(work, step, change, _passes_here(work, change["health_test"]))
        else:
            part = change_files(work, step, change, _symptoms_gone(work, change))
        yield part
        if part.failed:
            return


def _end_sandboxes(work: Work, step: Step[CorrectArgs], change: CorrectedSetting) -> Iterator[StepResult]:
    """Have the pods started anew on this node. An evicted pod might move to a node that is not corrected yet."""
    args = {**change["node"], "pods": change["pods"]}
    yield work.outcome(work.pipe("sandboxes_end.sh", args, 120), step.title)


def _pods_ready(work: Work, change: CorrectedSetting) -> Criterion:
    """Ask that the add-on's pods on this node are ready in two inspections in a row: a pod may soon exit again."""

    def unready() -> str:
        pods = pods_of(work.cluster_now().node(work.host))
        if not pods.is_listed:
            return "the pods of the node could not be listed"
        waiting = [pod.name for pod in pods.waiting if pod.name in change["pods"]]
        return f"{briefly(waiting)} did not become ready" if waiting else ""

    return Criterion(lambda: unready() or unready(), seconds=_SECONDS, goal=Goal(absent=(change["addon"],)))


def _passes_here(work: Work, health_test: str) -> Criterion:
    """Ask that the health test is seen to pass on this node, and that no other one breaks. Refuse if it passes now."""
    if ("fails", health_test, work.host) not in _states(work.proofs_now()):
        raise StepRefused("no_failure", "nothing fails any more that this change would repair")
    anywhere = health_tests_pass(work, [health_test])

    def problem() -> str:
        if left := anywhere.problem():
            return left
        passes = ("works", health_test, work.host) in _states(work.proofs_now())
        return "" if passes else f"{work.host} was not seen to {HEALTH_TESTS[health_test]}"

    goal = replace(anywhere.goal, functions=((health_test, work.host, ""),))
    return replace(anywhere, problem=problem, seconds=_SECONDS, goal=goal)


def _states(proofs: Iterable[Proof]) -> set[tuple[str, str, str]]:
    return {(proof.state, proof.health_test, proof.host) for proof in proofs}


def _symptoms_gone(work: Work, change: CorrectedSetting) -> Criterion:
    """Ask that a finding which the setting explains goes away. Refuse if there is none, as nothing would be proven."""
    if change["addon"]:  # no pod of it fails on this node, so only the restarted component can be tested
        return findings_gone(work, {})
    cause = f"{CODE}@{work.host}"
    explained = (finding for finding in work.findings_now() if finding.cause == cause)
    suspected = {finding.code: cause for finding in explained if finding.code in change["symptoms"]}
    if not suspected:
        raise StepRefused("no_failure", "nothing fails any more that this change would repair")
    return replace(findings_gone(work, suspected), seconds=_SECONDS)
