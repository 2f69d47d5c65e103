"""Compares what the nodes really run and mount with what a restore of etcd would bring back. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import NamedTuple

from ..._inspect.etcd.placed import Placed, StoredPod
from ..._inspect.fencing.running import NodePod
from ...model import Cluster, Node, once
from ..common.enumerations import briefly
from ..common.node_gates import is_gone
from ..views.leases import names_of
from .primaries import Primary, lines_about, primaries_of

__all__ = ["Changes", "EmptyClaim", "NewPod", "changes_since", "lines_of"]

_PROVISIONED = re.compile(r"pvc-[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")
_LISTED = 100  # pods without a volume


class NewPod(NamedTuple):
    """A pod of a node that the snapshot does not have. Its kubelet ends it after the restore."""

    host: str
    uid: str
    name: str
    # Its lasting volumes, and those of them that the snapshot does not have.
    volumes: tuple[str, ...]
    unknown: tuple[str, ...]
    # The snapshot's pod with the same name.
    namesake: StoredPod | None

    @property
    def is_rival(self) -> bool:
        """Tell whether a pod of the snapshot may start with its name or its volume while it still runs."""
        return self.namesake is not None or len(self.unknown) < len(self.volumes)


class EmptyClaim(NamedTuple):
    """A claim that would not get the volume that its pod has now."""

    name: str
    pod: NewPod
    # The claim's volume in the snapshot; empty if a new one would be made.
    earlier: str
    # The restore itself starts a pod with this claim.
    is_started: bool


@dataclass(frozen=True)
class Changes:
    """How the nodes differ from a snapshot."""

    # Why they could not be compared.
    unread: str = ""
    pods: tuple[NewPod, ...] = ()
    claims: tuple[EmptyClaim, ...] = ()
    # The hosts whose pods are unknown.
    unseen: tuple[str, ...] = ()
    # The snapshot's pods with a shared volume that have left their node, and may be on one of those hosts.
    missing: tuple[str, ...] = ()
    primaries: tuple[Primary, ...] = ()
    # The names of the snapshot's pods with a claim -> their grace periods in seconds.
    graces: dict[str, int] = field(default_factory=dict)


@once
def changes_since(cluster: Cluster, host: str, path: str) -> Changes | None:
    """Compare the nodes with that file of etcd. Return None if the file was not read."""
    placed = cluster.placed.get((host, path))
    if placed is None or placed.unread:
        return None if placed is None else Changes(placed.unread)
    seen = [node for node in cluster.nodes if node.running is not None and not node.running.unread]
    known = {node.name for node in seen}
    others = (node for node in (*cluster.nodes, *cluster.unseen) if node.name not in known and not node.is_etcd_only)
    unseen = tuple(node.name for node in others if not node.is_bare and not is_gone(node, cluster))
    by_name, ended = {pod.name: pod for pod in placed.pods.values()}, set(placed.ended)
    by_path = {volume.path: name for name, volume in placed.volumes.items() if volume.path}
    # A provisioner names a volume after its claim, so a claim that was not bound yet gets the same volume again.
    stored = {*placed.volumes, *(f"pvc-{claim.uid}" for claim in placed.claims.values())}
    inline = {(pod.name.partition("/")[0], name) for pod in placed.pods.values() for name in pod.inline}
    pods = []
    for node in seen:
        for pod, volumes in _with_volumes(node, by_path):
            if pod.uid not in placed.pods and pod.uid not in ended and (pod.is_running or volumes):
                unknown = [v for v in volumes if v not in stored and (pod.name.partition("/")[0], v) not in inline]
                pods.append(NewPod(node.name, pod.uid, pod.name, volumes, tuple(unknown), by_name.get(pod.name)))
    claims = {claim.name: claim for pod in pods if pod.unknown for claim in _empty_claims(pod, placed)}
    missing = tuple(_missing(placed, seen, pods)) if unseen else ()
    running = {node.name: node.running for node in seen if node.running is not None}
    gone = {name for node in (*cluster.nodes, *cluster.unseen) if is_gone(node, cluster) for name in names_of(node)}
    # A host that cannot be inspected may have any name in the cluster.
    accounted = {"", *gone, *(name for node in seen for name in names_of(node))}
    unseen_nodes = {pod.node for pod in placed.pods.values()} - accounted if unseen else set()
    primaries = tuple(primaries_of(placed, running, gone, unseen_nodes))
    return Changes("", tuple(pods), tuple(claims.values()), unseen, missing, primaries, placed.graces)


def _with_volumes(node: Node, by_path: dict[str, str]) -> Iterator[tuple[NodePod, tuple[str, ...]]]:
    """Yield the node's pods with their volumes. The kubelet has no directory for a volume of the type hostPath."""
    paths: dict[str, list[str]] = {}
    for use in node.host.volumes.uses if node.host is not None else ():
        paths.setdefault(use.pod, []).extend(
            [by_path[use.path]] if use.path in by_path else _PROVISIONED.findall(use.path)
        )
    for pod in node.running.pods if node.running is not None else ():
        yield pod, tuple(dict.fromkeys((*(volume.name for volume in pod.volumes), *paths.get(pod.uid, ()))))


def _empty_claims(pod: NewPod, placed: Placed) -> Iterator[EmptyClaim]:
    """Yield the claims that the snapshot would give this pod's successor, unless they have a volume of this pod."""
    owner, __, ordinal = pod.name.rpartition("-")
    if owner in placed.sets and ordinal.isdecimal():
        space, __, name = pod.name.partition("/")
        claims = [f"{space}/{template}-{name}" for template in placed.sets[owner].templates]
        claims += pod.namesake.claims if pod.namesake else ()
        is_started = int(ordinal) < placed.sets[owner].replicas
    else:
        # The pods of a Deployment differ in the last two parts of their names.
        family = pod.name.rsplit("-", 2)[:-2]
        siblings = (other for other in placed.pods.values() if family and other.name.rsplit("-", 2)[:-2] == family)
        claims = [claim for other in ([pod.namesake] if pod.namesake else siblings) for claim in other.claims]
        is_started = True
    for claim in claims:
        stored = placed.claims.get(claim)
        if stored is None or (stored.volume or f"pvc-{stored.uid}") not in pod.volumes:
            yield EmptyClaim(claim, pod, stored.volume if stored else "", is_started)


def _missing(placed: Placed, seen: list[Node], new: list[NewPod]) -> Iterator[str]:
    """Yield the snapshot's pods with a shared volume that are on no inspected node, although theirs was inspected."""
    uids = {name: {pod.uid for pod in n.running.pods} for n in seen if n.running for name in names_of(n)}
    found = {word for pod in new for word in (pod.name, *pod.volumes)}
    for uid, pod in placed.pods.items():
        volumes = [placed.claims[claim].volume for claim in pod.claims if claim in placed.claims]
        shared = [name for name in volumes if name in placed.volumes and not placed.volumes[name].path]
        # A node without any pod was installed again, which says nothing about where its pods went.
        if shared and uids.get(pod.node) and uid not in uids[pod.node] and found.isdisjoint((pod.name, *shared)):
            yield pod.name


def lines_of(changes: Changes) -> Iterator[str]:
    """Yield the changes for the operator, the most dangerous first."""
    if changes.unread:
        yield f"the pods and volumes of the nodes were not compared with this data: {changes.unread}"
    for claim in changes.claims:
        fate = f"returns to the volume {claim.earlier}" if claim.earlier else "gets a new, empty volume"
        when = "" if claim.is_started else " once its pod is wanted again"
        yield f"the claim {claim.name} {fate}{when}; its data is now on {briefly(claim.pod.unknown)}"
    yield from (f"{pod} has left its node, and may still run on {briefly(changes.unseen)}" for pod in changes.missing)
    for primary in changes.primaries:
        yield from lines_about(primary)
    named = {claim.pod for claim in changes.claims}
    for pod in (pod for pod in changes.pods if pod.unknown and pod not in named):
        yield (
            f"no object will name the volume {briefly(pod.unknown)} of {pod.name} on {pod.host}: "
            "its data stays, and a claim that is made again gets an empty one"
        )
    for pod in (pod for pod in changes.pods if pod.is_rival):
        there = f"has it on {pod.namesake.node or 'no node'}" if pod.namesake else "does not have it"
        volumes = f" with {briefly(pod.volumes)}" if pod.volumes else ""
        yield f"{pod.name} is on {pod.host}{volumes}, and the restored data {there}: it is stopped first"
    rest = [pod for pod in changes.pods if not pod.is_rival]
    yield from (f"{pod.name} is on {pod.host}, and ends: the restored data does not have it" for pod in rest[:_LISTED])
    if rest[_LISTED:]:
        yield f"{len(rest) - _LISTED} more pods end"
    if changes.unseen:
        yield f"it is unknown what runs on {briefly(changes.unseen)}"
