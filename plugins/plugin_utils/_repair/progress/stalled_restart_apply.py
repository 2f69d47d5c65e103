"""Restarts the parts that make no progress, each once, and repeats the tests that have failed."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import partial

from ..._diagnose.progress.stalls import STALLS
from ..._transport.waiting import wait
from ...model import Step
from ..guards.etcd_quorum import keeps_quorum
from ..primitives.replace_pods.pod_replacement import Replacer
from ..step_report import StepResult
from ..work import Work
from .stalled_restart_plan import Restart, StalledArgs

__all__ = ["apply"]

_RESTARTED = "stalled-restarts"  # the note of the parts that this run has restarted


def apply(work: Work, step: Step[StalledArgs]) -> Iterator[StepResult]:
    """Restart each part while a test fails that it should cure. Fail if one is left."""
    restarts = step.args["restarts"]
    failing = {test for restart in restarts for test in restart["tests"]}
    restarted: list[str] = work.store.note(_RESTARTED) or []
    if restarted:  # the restart on another node may have cured this one
        failing = _failing(work, failing)
    for number, restart in enumerate(restarts, 1):
        own = failing.intersection(restart["tests"])
        if not own or restart["title"] in restarted:
            continue
        restarted.append(restart["title"])
        work.store.put_note(_RESTARTED, restarted)
        yield from _restart(work, restart, step.title)
        # Both controllers may lack a leader, so the next one does not wait for this test.
        if own == {"election"} and any("election" in later["tests"] for later in restarts[number:]):
            continue
        wait(max(STALLS[test].seconds for test in own), partial(_test_again, work, own, failing))
    if failing:
        parts = " and ".join(restart["title"] for restart in restarts)
        failures = " and ".join(STALLS[test].failure for test in sorted(failing))
        yield StepResult(
            failed=f"{step.title}: the restart of {parts} did not help: {failures}, so the cause is another one"
        )
    else:
        yield StepResult(lines=("the test that had failed passes now",))


def _restart(work: Work, restart: Restart, title: str) -> Iterator[StepResult]:
    if "pods" in restart:
        yield from Replacer(work, restart["args"], restart["at"]).replace_all(restart["pods"])
        return
    if "quorum" in restart:
        keeps_quorum(work, restart["quorum"])
    at = "" if restart["at"] == work.host else restart["at"]
    if "unit" in restart["args"]:
        yield work.outcome(work.pipe("unit_restart.sh", restart["args"], at=at), title)
    else:
        yield work.outcome(work.pipe("component_restart.sh", restart["args"], at=at), title)


def _test_again(work: Work, tests: set[str], failing: set[str]) -> str:
    """Remove the tests that pass now from `failing`. Return the name of one that does not, or ""."""
    left = _failing(work, tests)
    failing -= tests - left
    return min(left, default="")


def _failing(work: Work, tests: Iterable[str]) -> set[str]:
    if "deployments" in tests:
        work.repeat_test_writes()
    cluster = work.cluster_now()
    return {test for test in tests if not STALLS[test].passes(cluster.node(work.host), cluster)}
