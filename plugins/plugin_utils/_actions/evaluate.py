"""The one loop in which facts are gathered: judge, read what is due, and judge again."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any

from .._run.store import RunStore
from ..model import Cluster, Diagnosis, Outcome
from .reads.read import READS, Known, Read, Reader, Scope, load

__all__ = ["LOCK", "evaluate", "last_shown", "with_unread"]

# Held during an evaluation, so that workers which judge at once share its reads.
LOCK = "evaluate"
_ROUNDS = 6
_SHOWN = "shown"  # the note of what only the last evaluation for the operator had

load()


def evaluate(work: Reader, scope: Scope, own: Mapping[str, Any] | None = None) -> tuple[Diagnosis, Cluster]:
    """Make the reads that are due until none is, and judge. `own` sets fields of Cluster for this evaluation.

    A read that is still due after the last round gives "could not tell".
    """
    known = Known(RunStore.of_this_run(), scope, own or {})
    tried: list[object] = []
    with known.store.locked(LOCK):
        for __ in range(_ROUNDS):
            before = known
            for read in READS:
                if items := _untried(read, known, tried):
                    tried += [_attempt(read, known, item) for item in items]
                    known = read.make(work, known, items)
            if known is before:
                left = []
                break
        else:
            left = [(read, item) for read in READS for item in _untried(read, known, tried)]
        diagnosis = with_unread(known.diagnosis, known.cluster, left, "each answer led to another question")
    if scope.is_shown:
        known.store.put_note(_SHOWN, {**known.own, "now": known.cluster.now})
    return diagnosis, known.cluster


def last_shown(store: RunStore, scope: Scope) -> Known | None:
    """Return what was known when the operator last saw a result, or None if a node was inspected since."""
    if (own := store.note(_SHOWN)) is None:
        return None
    known = Known(store, scope, own)
    return None if any(node.seen_at and node.seen_at > own["now"] for node in known.observed.hosts) else known


def with_unread(diagnosis: Diagnosis, cluster: Cluster, left: Iterable[tuple[Read[Any], Any]], why: str) -> Diagnosis:
    """Add "could not tell" for each read that is due, with its item. The first host stands for the cluster."""
    first = next((node.name for node in (*cluster.masters, *cluster.hosts)), "")
    outcomes = dict.fromkeys(
        Outcome(
            f"read.{read.field}",
            read.host_of(item) or first,
            "could_not_tell",
            f"{read.what} could not be read: {why}",
            read.vital,
            has_run=False,
        )
        for read, item in left
    )
    return replace(diagnosis, unknown=(*diagnosis.unknown, *outcomes), outcomes=(*diagnosis.outcomes, *outcomes))


def _untried(read: Read[Any], known: Known, tried: list[object]) -> list[Any]:
    return [item for item in read.due(known) if _attempt(read, known, item) not in tried]


def _attempt(read: Read[Any], known: Known, item: object) -> object:
    """Identify a read of this item. Another worker's inspection of a node drops what was read there before."""
    host = read.host_of(item)
    return read.field, item, known.cluster.node(host).seen_at if host else None
