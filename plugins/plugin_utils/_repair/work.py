"""What a repair can do while it is applied. StepBase implements this interface with Ansible."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from typing import Any, NamedTuple, Protocol

from .._diagnose.common.health_tests import Proof
from .._inspect.backup import Backup
from .._inspect.edits.history import History
from .._inspect.kubelet.admission import Admission
from .._transport.answer import Answer
from ..model import Cluster, Diagnosis, Finding, Node, Step
from .step_report import StepReport, StepResult
from .trial_goal import Goal

__all__ = ["Criterion", "OpenTrial", "StepRefused", "StepStopped", "Work"]


class StepStopped(Exception):
    """Ends a step, even a step that could do without a refused part."""

    def __init__(self, code: str, reason: str, consent: str = "") -> None:
        """Store the reason, its code, and the consent that would allow the step, if there is one."""
        super().__init__(reason)
        self.code = code
        self.consent = consent


class StepRefused(StepStopped):
    """The step must not be applied now; nothing was changed."""


@dataclass(frozen=True)
class Criterion:
    """The test of a change on trial."""

    # Tests once, and returns what still fails as a clause, or "".
    problem: Callable[[], str]
    # Returns the ids of the findings that can explain the last problem. None: no second correction is looked for.
    blamed: Callable[[Cluster, Collection[Finding]], set[str]] | None = None
    # How long the change may take to help: longer than a kubelet needs to report, and a controller to take a lease.
    seconds: int = 60
    # Waits before the first test.
    prepare: Callable[[], None] = lambda: None
    # The same test for the next run, if this one is interrupted.
    goal: Goal = field(kw_only=True)


class OpenTrial(NamedTuple):
    """A step whose change is in force, and has not met its criterion yet."""

    step: Step
    criterion: Criterion


class RunNotes(Protocol):
    """The part of RunStore that repairs use."""

    @property
    def run_id(self) -> str: ...

    def node(self, name: str) -> Node | None: ...

    def backup(self) -> Backup | None: ...

    def steps(self) -> Iterator[StepReport]: ...

    def unfinished(self) -> Iterator[Step]: ...

    def put_note(self, name: str, value: object) -> None: ...

    def note(self, name: str) -> Any: ...

    def locked(self, name: str) -> AbstractContextManager[None]: ...


class Work(Protocol):
    """The connections and the notes of the running step. `at` names another host than that of the step."""

    KIND: str
    host: str
    # The trials of which this step is a further correction.
    open_trials: tuple[OpenTrial, ...]

    @property
    def store(self) -> RunNotes:
        """Return what this run has noted so far."""

    @property
    def batch(self) -> list[str]:
        """Return the hosts on which the play runs at once."""

    @property
    def masters(self) -> list[str]:
        """Return the control plane nodes of the inventory."""

    @property
    def has_tags(self) -> bool:
        """Tell whether --tags or --skip-tags leave out a part of the playbook."""

    def variable(self, name: str) -> str:
        """Return the operator's value of a variable as text, or an empty text."""

    def pipe(
        self, script: str, args: Mapping[str, object], limit: int = 0, at: str = "", feed: Iterable[bytes] | None = None
    ) -> Answer:
        """Run scripts on a node under a time limit, and return what they print."""

    def pull(self, script: str, args: Mapping[str, object], at: str, take: Callable[[Iterator[bytes]], None]) -> None:
        """Run a script that only reads, and stream its output to `take`."""

    def streams(self, at: str) -> bool:
        """Return whether the connection to that host can stream data."""

    def history(self, cluster: Cluster, host: str) -> History:
        """Read the configuration files of a host, and their earlier versions."""

    def admission(self, cluster: Cluster, host: str) -> Admission:
        """Read what decides whether a start of the host's kubelet does harm."""

    def cluster_known(self) -> Cluster:
        """Return the cluster as it was last inspected."""

    def inspect_again(self, hosts: Iterable[str]) -> None:
        """Inspect this host, the control plane and the first few of these hosts again."""

    def repeat_test_writes(self) -> None:
        """Write the test objects through this host's API server again, and wait for the controller of a Deployment."""

    def findings_now(self) -> tuple[Finding, ...]:
        """Return the findings of diagnosis_now."""

    def cluster_now(self) -> Cluster:
        """Return the cluster of diagnosis_now."""

    def diagnosis_now(self) -> tuple[Diagnosis, Cluster]:
        """Inspect again, make the follow-up reads that are due, and plan."""

    def apply_further_correction(self, step: Step, trials: tuple[OpenTrial, ...]) -> bool:
        """Apply and report another step, of any host, as a further correction in these trials. Tell if it worked."""

    def proofs_known(self) -> tuple[Proof, ...]:
        """Return what was last known about the health tests."""

    def proofs_now(self) -> tuple[Proof, ...]:
        """Repeat the health tests, and return the results."""

    def outcome(self, answer: Answer, title: str) -> StepResult:
        """Turn the answer of a script into a part of the step. Raise StepRefused if the script has refused."""

    def say(self, layer: str, text: str) -> None:
        """Tell the operator what happens on this host."""

    def progress(self, host: str, work: str, done: int, total: int) -> None:
        """Tell the operator now and then how many bytes are done."""

    def after_fork(self) -> None:
        """Forget the connections of the parent process."""

    def leave(self) -> None:
        """Close the connections to other hosts."""
