"""Keeps a restore from giving a volume a second writer, a database a second primary, or a claim an empty volume."""

from __future__ import annotations

from typing import TypedDict

from ...._diagnose.edits.components import is_running
from ...._diagnose.etcd.primaries import Peer
from ...._diagnose.etcd.since_snapshot import Changes
from ...._diagnose.kubelet.start_needs import lacks
from ....model import Cluster
from ...registry import Refuse

__all__ = ["Rivals", "dangers", "rivals_of"]

_EMPTIED = "etcd.claims_emptied"
_UNSEEN = "etcd.pods_unseen"
_OUTDATED = "etcd.primary_outdated"
# Seconds until a container is killed. A PostgreSQL may wait three minutes for its clients before it stops cleanly.
_LEAST_GRACE, _MOST_GRACE = 30, 240


class StopArgs(TypedDict):
    """The arguments of pods_stop.sh for one host."""

    runtime: str
    socket: str
    uids: list[str]
    # Those of these pods that may be a primary. They stop before all others, so that their replicas get all writes.
    first: list[str]
    grace: int


Rivals = dict[str, StopArgs]


def dangers(changes: Changes, cluster: Cluster) -> dict[str, list[str]]:
    """Map each further consent that the restore lacks to what that consent would cover."""
    claims = [f"{claim.name} {' '.join(claim.pod.unknown)}" for claim in changes.claims if claim.is_started]
    found = {}
    if claims and _EMPTIED not in cluster.allow:
        found[_EMPTIED] = claims
    hidden = [*changes.missing, *(name for primary in changes.primaries for name in primary.unseen)]
    if hidden and _UNSEEN not in cluster.allow:
        found[_UNSEEN] = [*hidden, *changes.unseen]
    outdated = [primary.name for primary in changes.primaries if primary.peers and not primary.is_running]
    if outdated and _OUTDATED not in cluster.allow:
        found[_OUTDATED] = outdated
    return found


def rivals_of(changes: Changes, cluster: Cluster) -> Rivals:
    """Return the pods to stop before the restore. Raise Refuse if that is not possible on one of their nodes."""
    found: Rivals = {}
    peers = [peer for primary in changes.primaries if not primary.is_undisturbed for peer in primary.peers]
    rivals = [*peers, *(Peer(pod.host, pod.uid, pod.name) for pod in changes.pods if pod.is_rival)]
    # A server that is newer than the snapshot needs as long to stop as the others of its database.
    graces = {peer.name: changes.graces.get(primary.name, 0) for primary in changes.primaries for peer in primary.peers}
    graces.update(changes.graces)
    for host, name in {pod.host: pod.name for pod in rivals}.items():
        node, why = cluster.node(host), f"{name} must be stopped on {host} before the restore, but"
        if node.outside:
            raise Refuse(f"{why} --limit excludes that node")
        for lack in lacks(node, cluster, "kubelet") if is_running(node, "kubelet") else ():
            if not any(cluster.would(kind, host) for kind in lack.repairs):
                raise Refuse(f"{why} the kubelet could not start again: {lack.problem}", later=True)
        kind, socket = (node.runtime.kind, node.runtime.socket) if node.runtime is not None else ("", "")
        own = [pod for pod in dict.fromkeys(rivals) if pod.host == host]
        grace = max(_LEAST_GRACE, *(graces.get(pod.name, 0) for pod in own))
        found[host] = {
            "runtime": kind,
            "socket": socket,
            "uids": [pod.uid for pod in own],
            "first": [pod.uid for pod in own if pod in peers],
            "grace": min(grace, _MOST_GRACE),
        }
    return found
