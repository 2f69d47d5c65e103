"""Data of etcd that is on a node, but not in use. No repair gives up data while better data may lie there. Pure."""

from __future__ import annotations

import posixpath
import shlex
from collections.abc import Iterator
from datetime import datetime, timezone

from ..._inspect.etcd.etcd import EtcdFacts
from ..._inspect.etcd.etcd_unseen import Below
from ..._inspect.host.host import MissingMount
from ..._inspect.text.paths import is_below
from ...model import Cluster, Node

__all__ = ["below_mounts", "list_both", "missing_mounts", "places", "runs_elsewhere", "unsearched", "unused_data"]


def places(facts: EtcdFacts) -> tuple[str, ...]:
    """Return all known paths of the member's data."""
    return tuple(path for path in (facts.data_dir, facts.data_flag, facts.wal_dir, facts.data_real) if path)


def missing_mounts(facts: EtcdFacts, mounts: tuple[MissingMount, ...]) -> tuple[str, ...]:
    """Describe those of the missing mounts that would carry the member's data."""
    return tuple(
        f"{m.mount} is not mounted; according to {m.source}, {m.device} should be mounted there"
        for m in mounts
        if any(is_below(place, m.mount) for place in places(facts))
    )


def runs_elsewhere(node: Node) -> str:
    """Return a sentence if the member's process does not use the files that its data directory shows, else ""."""
    facts = node.etcd
    if facts is None or (other := facts.other_data) is None:
        return ""
    if other.mount:
        why = f"started before {other.mount} was mounted, and runs on the directory below that mount"
    else:
        why = f"runs on files that were {'deleted' if other.is_deleted else 'moved or unmounted'} after its start"
    shows = "other data" if facts.wal_files else "no data"
    return f"etcd on {node.name} {why}: {facts.data_dir} shows {shows}"


def list_both(facts: EtcdFacts) -> tuple[str, ...]:
    """Return the command that lists the data below a later mount beside the data on it, if there is such a mount."""
    if facts.other_data is None or not facts.other_data.mount:
        return ()
    above = posixpath.dirname(facts.other_data.mount)
    shown = facts.data_real or f"{facts.data_dir}/member"
    hidden = posixpath.join("/mnt/below", posixpath.relpath(shown, above))
    uncover = f"mkdir -p /mnt/below && mount --bind {shlex.quote(above)} /mnt/below"
    return (f"to see both data directories: {uncover} && ls -lR {shlex.join((hidden, shown))}",)


def unused_data(cluster: Cluster) -> tuple[str, ...]:
    """Describe the data that is known to lie unused on a node, each with the way to it."""
    own = (line for node in cluster.etcd_hosts if node.etcd for line in _unused(node, node.etcd))
    return (*own, *below_mounts(cluster))


def below_mounts(cluster: Cluster, since: int = 0) -> tuple[str, ...]:
    """Describe the covered databases that were written after that time: a move to a new disk leaves an old copy."""
    known = ((node, node.etcd) for node in cluster.etcd_hosts if node.etcd is not None)
    return tuple(
        _way_below(node, facts, below) for node, facts in known for below in facts.unseen.below if below.mtime > since
    )


def _unused(node: Node, facts: EtcdFacts) -> Iterator[str]:
    if facts.other_data is not None and facts.wal_files:
        yield runs_elsewhere(node)
    for line in missing_mounts(facts, node.host.absent_mounts if node.host is not None else ()):
        yield f"on {node.name}, {line}: mount it"
    for disk in facts.unseen.disks:
        yield f"on {node.name}, {disk} was last mounted at {facts.data_dir}, and is not mounted now: mount it"


def _way_below(node: Node, facts: EtcdFacts, below: Below) -> str:
    above = posixpath.dirname(below.mount)
    path = posixpath.join("/mnt/below", posixpath.relpath(facts.data_real or f"{facts.data_dir}/member", above))
    when = datetime.fromtimestamp(below.mtime, timezone.utc)
    return (
        f"on {node.name}, the mount at {below.mount} covers a database of etcd from {when:%Y-%m-%d %H:%M} UTC. "
        f"Uncover it with: mkdir -p /mnt/below && mount --bind {shlex.quote(above)} /mnt/below. "
        f"Then set kuberevive_etcd_snapshot to {path}/snap/db, or rename {path} if that data is outdated"
    )


def unsearched(cluster: Cluster) -> tuple[str, ...]:
    """Describe the places that may have data of etcd, and could not be searched."""
    found = []
    for node in cluster.etcd_hosts:
        if node.etcd is None:
            found.append(f"{node.name}, which could not be inspected")
            continue
        found += [f"the directory below the mount at {mount} on {node.name}" for mount in node.etcd.unseen.unread]
        found += [f"{disk} on {node.name}, which is not mounted" for disk in node.etcd.unseen.hints]
    return tuple(found)
