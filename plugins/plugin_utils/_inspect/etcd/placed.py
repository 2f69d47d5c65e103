"""Which pods, claims and volumes a file of etcd has. Names, and never content."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import NamedTuple

from ...codec import OPTIONAL

__all__ = ["Placed", "StoredClaim", "StoredPod", "StoredSet", "StoredVolume"]


class StoredPod(NamedTuple):
    """A pod that has not ended. All names of pods and claims are NAMESPACE/NAME."""

    name: str
    node: str = ""
    claims: tuple[str, ...] = ()
    # The names of its volumes that are no claims; from an API server, of all its volumes.
    inline: tuple[str, ...] = ()
    # The paths of those that are of the type hostPath.
    host_paths: tuple[str, ...] = ()


class StoredClaim(NamedTuple):
    """A PersistentVolumeClaim."""

    uid: str
    # Empty while it is not bound.
    volume: str = ""


class StoredVolume(NamedTuple):
    """A PersistentVolume."""

    # Its directory on a node, for the types local and hostPath.
    path: str = ""


class StoredSet(NamedTuple):
    """A StatefulSet."""

    replicas: int
    # The names of its templates of claims.
    templates: tuple[str, ...] = ()


@dataclass(frozen=True)
class Placed:
    """What Kubernetes would run and mount after a restore."""

    # Why not all of it could be read; all else is empty then.
    unread: str = ""
    # By UID.
    pods: dict[str, StoredPod] = field(default_factory=dict)
    # The UIDs of the pods that have ended.
    ended: tuple[str, ...] = ()
    claims: dict[str, StoredClaim] = field(default_factory=dict)
    volumes: dict[str, StoredVolume] = field(default_factory=dict)
    sets: dict[str, StoredSet] = field(default_factory=dict)
    # The UID of each pod with a claim that a label calls the primary -> the IDs of its containers.
    primaries: dict[str, tuple[str, ...]] = field(default_factory=dict, metadata=OPTIONAL)
    # The name of each pod with a claim -> its grace period in seconds.
    graces: dict[str, int] = field(default_factory=dict, metadata=OPTIONAL)
