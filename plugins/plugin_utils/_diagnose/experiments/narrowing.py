"""Follow the experiments from a failure down to its smallest parts. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from ..._inspect.experiments.experiments import Attempt, Experiment, Kind, Split
from ...model import Cluster, once

__all__ = [
    "BLOCKS",
    "ENDPOINT",
    "LIST",
    "PROVEN",
    "STALE",
    "UNDECODABLE",
    "Record",
    "below",
    "blocking_steps",
    "made",
    "stale_records",
    "undecodable_records",
    "with_odd_endpoint",
]

BLOCKS = "apiserver.admission_blocks"
LIST = "apiserver.list_fails"
UNDECODABLE = "apiserver.record_undecodable"
STALE = "apiserver.record_stale"
ENDPOINT = "network.endpoint_fails"
# The findings that only an experiment shows.
PROVEN = frozenset((BLOCKS, LIST, UNDECODABLE, STALE, ENDPOINT))


class Record(NamedTuple):
    """A key of etcd that is proven to be at fault."""

    key: str
    # Of its last change.
    revision: int
    # The part that fails because of it.
    attempt: Attempt


def made(cluster: Cluster, kind: Kind) -> list[Experiment]:
    """Return the experiments of one kind."""
    return [experiment for experiment in cluster.experiments if experiment.split.kind == kind]


def below(cluster: Cluster, splits: Iterable[Split]) -> Iterator[Experiment]:
    """Yield each of these experiments that was made, followed by those that split its failing parts."""
    for split in splits:
        for experiment in (experiment for experiment in cluster.experiments if experiment.split == split):
            yield experiment
            yield from below(cluster, (further for attempt in experiment.failing for further in attempt.further))


@once
def blocking_steps(cluster: Cluster) -> dict[str, Attempt]:
    """Map the name of each webhook, policy or plugin at which a dry run has failed to its attempt."""
    return {attempt.subject: attempt for experiment in made(cluster, "admission") for attempt in experiment.failing}


@once
def undecodable_records(cluster: Cluster) -> tuple[Record, ...]:
    """Return the keys that no API server decodes, although they are not encrypted, and all members agree on them."""
    found = []
    for attempt in (attempt for experiment in made(cluster, "ranges") for attempt in experiment.failing):
        reads = [experiment for experiment in below(cluster, attempt.further) if experiment.split.kind == "servers"]
        fails_everywhere = bool(reads) and not reads[0].untried and reads[0].failing == reads[0].attempts
        copy = _agreed(cluster, attempt)
        if attempt.mark == "undecoded" and fails_everywhere and copy and copy.mark != "encrypted":
            found.append(Record(copy.subject, copy.revision, attempt))
    return tuple(found)


@once
def stale_records(cluster: Cluster) -> tuple[Record, ...]:
    """Return the keys that announce a dead API server for ever. A living one keeps giving its key a lease."""
    dead = (attempt for tried in made(cluster, "endpoints") if tried.working for attempt in tried.failing)
    copies = ((attempt, _agreed(cluster, attempt)) for attempt in dead)
    stale = (Record(copy.subject, copy.revision, dead) for dead, copy in copies if copy and copy.mark == "unleased")
    return tuple({record.key: record for record in stale}.values())


def with_odd_endpoint(cluster: Cluster) -> list[Experiment]:
    """Return the experiments in which an endpoint fails a pod that its peers answer, and no stale key says why."""
    stale = {record.attempt for record in stale_records(cluster)}
    asked_by_pods = (tried for tried in made(cluster, "endpoints") if tried.split.pid)
    return [tried for tried in asked_by_pods if tried.working and not stale.issuperset(tried.failing)]


def _agreed(cluster: Cluster, attempt: Attempt) -> Attempt | None:
    """Return a copy of the part's record, if all members of the quorum have the same."""
    for copies in (experiment for experiment in below(cluster, attempt.further) if experiment.split.kind == "copies"):
        if copies.attempts and copies.working == copies.attempts and not copies.untried:
            return copies.attempts[0]
    return None
