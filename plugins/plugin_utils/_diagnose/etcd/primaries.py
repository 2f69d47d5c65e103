"""Finds the servers that may have become the primary since a snapshot, whose data gives that role to another. Pure.

An operator keeps the name of its database's primary in the API. After a restore, the earlier primary is promoted as
soon as it reads that name, and the present one only steps down when it has read it, too.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import NamedTuple

from ..._inspect.etcd.placed import Placed
from ..._inspect.fencing.running import NodePod, Running
from ..._inspect.pods.roles import family_of
from ..common.enumerations import briefly

__all__ = ["Peer", "Primary", "line_of", "primaries_of"]


class Peer(NamedTuple):
    """Another running server of the same database."""

    host: str
    uid: str
    name: str


class Primary(NamedTuple):
    """A pod that the snapshot labels as a primary, while other servers of its database run."""

    name: str
    peers: tuple[Peer, ...]
    is_running: bool
    # It has the same containers as in the snapshot. A primary that steps down usually restarts.
    is_undisturbed: bool


def primaries_of(placed: Placed, running: Mapping[str, Running], gone: Collection[str]) -> Iterator[Primary]:
    """Yield the snapshot's primaries. `running` is by host, and `gone` has the nodes that will not return."""
    pods = [(host, pod) for host, own in running.items() for pod in own.pods if pod.is_running]
    containers = {container for own in running.values() for container in own.containers}
    labelled = {placed.pods[uid].name for uid in placed.primaries}
    others = [(host, pod) for host, pod in pods if pod.name not in labelled]
    for uid, its_containers in placed.primaries.items():
        stored = placed.pods[uid]
        peers = tuple(_peers(stored.name, others))
        if peers and stored.node not in gone:
            is_running = any(pod.name == stored.name for __, pod in pods)
            is_undisturbed = bool(its_containers) and containers.issuperset(its_containers)
            yield Primary(stored.name, peers, is_running, is_undisturbed)


def _peers(name: str, pods: Sequence[tuple[str, NodePod]]) -> Iterator[Peer]:
    """Yield the pods whose names differ from this one only in their number, also those that are newer."""
    family = family_of(name)
    for host, pod in pods:
        if family and family_of(pod.name) == family:
            yield Peer(host, pod.uid, pod.name)


def line_of(primary: Primary) -> str:
    """Say what the restore does with this database."""
    peers = briefly([peer.name for peer in primary.peers])
    begin = f"the restored data makes {primary.name} the primary"
    if primary.is_undisturbed:
        return f"{begin}; it has not restarted since, so {peers} will not be stopped"
    if primary.is_running:
        return f"{begin}, and it has restarted since: the restore first stops {peers}, which may have that role now"
    return (
        f"{begin}, but it is not known to run: the restore first stops {peers}, "
        "whose newer data the database may then discard"
    )
