"""What a follow-up read declares: whether it is due, how it reads, and where its result is stored."""

from __future__ import annotations

import dataclasses
import importlib
import os
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path
from typing import Any, Generic, Literal, Protocol, TypeVar

from ..._repair.predict import predict
from ..._repair.work import Work
from ..._run.diagnosis import cluster_of, diagnosed
from ..._run.store import RunStore
from ...model import Cluster, Diagnosis
from ..inspection import in_parallel

__all__ = ["READS", "ClusterRead", "Known", "NodeRead", "Purpose", "Read", "Reader", "Scope", "load"]

Item = TypeVar("Item")
Question = TypeVar("Question")
# The first four are the values of judge's option `show`. A wait asks whether anything still advances.
Purpose = Literal["nothing", "plan", "diagnosis", "end", "module", "trial", "wait"]


class Reader(Work, Protocol):
    """The action whose connections a read uses."""

    @property
    def variables(self) -> dict[str, Any]:
        """Return the task's variables."""


@dataclass(frozen=True)
class Scope:
    """What is diagnosed, and what for."""

    purpose: Purpose
    groups: Mapping[str, list[str]]
    # The operator's kuberevive_* variables.
    settings: dict[str, Any]
    # The steps that --check has recorded count as done.
    check_mode: bool = False
    # The hosts of the play, which should have been inspected.
    inside: Collection[str] = ()
    # The phases whose steps follow; empty for all.
    phases: Collection[str] = ()
    # The host of a module.
    host: str = ""
    # False while repaired components may still be starting.
    asks_pods: bool = True

    @property
    def is_shown(self) -> bool:
        """Tell whether the operator sees the result."""
        return self.purpose == "plan" or self.is_verdict

    @property
    def is_verdict(self) -> bool:
        """Tell whether the result ends the run."""
        return self.purpose in ("diagnosis", "end")


@dataclass(frozen=True)
class Known:
    """What a run knows at one moment. Each part is computed on first use."""

    store: RunStore
    scope: Scope
    # Fields of Cluster that hold for this evaluation only.
    own: Mapping[str, Any] = dataclasses.field(default_factory=dict)

    @cached_property
    def observed(self) -> Cluster:
        """Return the cluster without the predictions of --check."""
        return cluster_of(self.store, self.scope.groups, self.scope.settings, False, self.scope.inside, self.own)

    @cached_property
    def cluster(self) -> Cluster:
        """Return the cluster that is judged."""
        return predict(self.observed, self.store.effects()) if self.scope.check_mode else self.observed

    @cached_property
    def diagnosis(self) -> Diagnosis:
        """Return the findings and the plan."""
        return diagnosed(self.cluster)


@dataclass(frozen=True)
class Read(Generic[Item]):
    """A follow-up read. Register a ClusterRead or a NodeRead."""

    # The field of Cluster or Node that gets the result.
    field: str
    # Reads are made from the lowest to the highest, and each sees what those before it have stored.
    order: int
    # What it reads, for the sentence "... could not be read".
    what: str
    # Yields what has to be read now, without contacting a node. One evaluation reads equal items only once.
    due: Callable[[Known], Iterable[Item]]
    # Why the cluster cannot be called healthy while this read is due; empty if it only explains a finding.
    vital: str = dataclasses.field(default="", kw_only=True)

    def register(self) -> None:
        """Add the read to those that evaluate() makes."""
        READS.append(self)
        READS.sort(key=lambda read: read.order)

    def make(self, work: Reader, known: Known, items: Sequence[Item]) -> Known:
        """Read and store these items. Return what is known afterwards."""
        raise NotImplementedError

    def host_of(self, item: Item) -> str:
        """Return the host whose facts get the item, or "" for the cluster's."""
        return ""


@dataclass(frozen=True)
class ClusterRead(Read[Item]):
    """A read whose result is a field of Cluster."""

    # Returns the field's new value. A node that does not answer is a part of that value, not an exception.
    read: Callable[[Reader, Known, Sequence[Item]], object]
    # False: the next evaluation begins without the result.
    is_kept: bool = True

    def make(self, work: Reader, known: Known, items: Sequence[Item]) -> Known:
        """Read all items in one call."""
        value = self.read(work, known, items)
        if not self.is_kept:
            return replace(known, own={**known.own, self.field: value})
        known.store.put_fact(self.field, value)
        return replace(known)


@dataclass(frozen=True)
class NodeRead(Read[tuple[str, Question]]):
    """A read whose result is a field of Node. Each item is a host with its question."""

    read: Callable[[Reader, Known, str, Question], object]

    def make(self, work: Reader, known: Known, items: Sequence[tuple[str, Question]]) -> Known:
        """Read the hosts in parallel."""
        store, questions, parent = known.store, dict(items), os.getpid()

        def read_host(host: str) -> None:
            if os.getpid() != parent:
                work.after_fork()
            found: dict[str, Any] = {self.field: self.read(work, known, host, questions[host])}
            with store.locked(f"look-{host}"):
                if seen := store.node(host):  # the node in known.cluster may be a prediction
                    store.put_node(replace(seen, **found))

        in_parallel(list(questions), read_host)
        return replace(known)

    def host_of(self, item: tuple[str, Question]) -> str:
        """Return the item's host."""
        return item[0]


READS: list[Read[Any]] = []


def load() -> None:
    """Import all files that register reads (idempotent)."""
    folder = Path(__file__).parent
    for path in sorted(folder.rglob("*_read.py")):
        importlib.import_module(".".join((str(__package__), *path.relative_to(folder).with_suffix("").parts)))
