"""Finds the servers that may have become the primary since a snapshot, whose data gives that role to another. Pure.

An operator keeps the name of its database's primary in the API. After a restore, the earlier primary is promoted as
soon as it reads that name, and the present one only steps down when it has read it, too.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import NamedTuple

from ..._inspect.etcd.placed import Placed
from ..._inspect.fencing.running import Running
from ..._inspect.pods.roles import family_of
from ..common.enumerations import briefly

__all__ = ["Peer", "Primary", "lines_about", "primaries_of"]


class Peer(NamedTuple):
    """Another running server of the same database."""

    host: str
    uid: str
    name: str


class Primary(NamedTuple):
    """A pod that the snapshot labels as a primary, while other servers of its database may run."""

    name: str
    peers: tuple[Peer, ...]
    is_running: bool
    # It has the same containers as in the snapshot. A primary that steps down usually restarts.
    is_undisturbed: bool
    # The other servers that the snapshot has on nodes which cannot be inspected.
    unseen: tuple[str, ...]


def primaries_of(
    placed: Placed, running: Mapping[str, Running], gone: Collection[str], unseen_nodes: Collection[str]
) -> Iterator[Primary]:
    """Yield the snapshot's primaries. `running` is by host, and `gone` has the nodes that will not return."""
    pods = [(host, pod) for host, own in running.items() for pod in own.pods if pod.is_running]
    containers = {container for own in running.values() for container in own.containers}
    labelled = {placed.pods[uid].name for uid in placed.primaries}
    others = [(host, pod) for host, pod in pods if pod.name not in labelled]
    names_seen = {pod.name for __, pod in pods}
    hidden = {pod.name for pod in placed.pods.values() if pod.node in unseen_nodes} - labelled - names_seen
    for uid, its_containers in placed.primaries.items():
        stored = placed.pods[uid]
        family = family_of(stored.name)
        if not family or stored.node in gone:
            continue
        # Also the pods that are newer than the snapshot.
        peers = tuple(Peer(host, pod.uid, pod.name) for host, pod in others if family_of(pod.name) == family)
        is_undisturbed = bool(its_containers) and containers.issuperset(its_containers)
        unseen = () if is_undisturbed else tuple(sorted(name for name in hidden if family_of(name) == family))
        if peers or unseen:
            yield Primary(stored.name, peers, stored.name in names_seen, is_undisturbed, unseen)


def lines_about(primary: Primary) -> Iterator[str]:
    """Say what the restore does with this database."""
    peers = briefly([peer.name for peer in primary.peers])
    begin = f"the restored data makes {primary.name} the primary"
    stop = f"the restore first stops {peers}"
    pause = "The kubelet stops there, too, and the database may take no writes until etcd is back"
    if primary.unseen:
        yield f"{begin}, but {briefly(primary.unseen)} may have that role now, and cannot be stopped"
    if not primary.peers:
        return
    if primary.is_undisturbed:
        yield (
            f"{begin}; it has not restarted since, so {peers} will not be stopped. "
            "If the role has moved without a restart, switch back first"
        )
    elif primary.is_running:
        yield f"{begin}, and it has restarted since: {stop}, which may have that role now. {pause}"
    else:
        yield f"{begin}, but it is not known to run: {stop}, whose newer data the database may then discard. {pause}"
