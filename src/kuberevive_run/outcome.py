"""The result of a job on one cluster, and the exit code that follows from all results."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any, Literal, get_args

from kuberevive_run.reports import Report

__all__ = [
    "BAD_INPUT",
    "BROKEN",
    "BUSY",
    "STATES",
    "BadInput",
    "Result",
    "State",
    "WrongUser",
    "exit_code",
    "to_plain",
    "worst",
]

State = Literal[
    "healthy", "changed", "workload_down", "locked", "refused", "cancelled", "unproven", "timeout", "failed", "broken"
]
STATES: tuple[State, ...] = get_args(State)  # the worst last

BROKEN = 2  # a cluster is left broken, or could not be determined
BAD_INPUT = 3  # the job could not start, on one cluster or on all; the message says what to correct
BUSY = 75  # EX_TEMPFAIL: nothing was wrong, but another job has the cluster; try again


class BadInput(Exception):
    """An input error. The message tells the operator what is wrong, where, and what to do."""


class WrongUser(BadInput):
    """The state directory belongs to another user, who could not replace files that this process wrote."""


@dataclass(frozen=True)
class Result:
    """The result of one job on one cluster. Times are seconds since the epoch."""

    job: str
    cluster: str
    state: State
    # one sentence; empty when there is nothing to say
    why: str
    started: float
    ended: float
    # ansible-playbook's exit code
    rc: int | None = None
    # tasks that changed something
    changed: int = 0
    # directory of this run
    artifacts: str = ""
    # what the playbook found; taken from an earlier run if this run wrote no report
    report: Report | None = None
    # when a run last succeeded, or 0 if never
    last_success: float = 0.0
    # when Ansible last ran, or 0 if never
    last_run: float = 0.0

    @property
    def success(self) -> bool:
        """Return whether the job has done its work, and left nothing wrong but workloads that were down before."""
        return self.state in ("healthy", "changed", "workload_down")

    @property
    def ran(self) -> bool:
        """Return whether Ansible was started."""
        return bool(self.artifacts)


def exit_code(states: Iterable[State]) -> int:
    """Return the job's exit code, which the worst cluster state decides."""
    found = set(states)
    if found & {"broken", "failed", "timeout", "unproven", "cancelled"}:
        return BROKEN
    if "refused" in found:
        return BAD_INPUT
    return BUSY if "locked" in found else 0


def worst(states: Iterable[State]) -> State:
    """Return the worst of the states, or "refused" if there are none."""
    return max(states, key=STATES.index, default="refused")


def to_plain(result: Result) -> dict[str, Any]:
    """Convert a result to a dictionary for JSON."""
    return dataclasses.asdict(result)
