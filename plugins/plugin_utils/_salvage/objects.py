"""Keeps controllers from deleting what is left of a damaged cluster, because its owner or its claim was lost."""

from __future__ import annotations

import json
import posixpath
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.wire import (
    Malformed,
    Span,
    fields,
    first,
    part,
    replaced,
)

__all__ = ["Protection", "kind_of", "name_of", "protection"]

_PROTOBUF = b"k8s\0"
# Numbers of the fields, from the envelope on.
_OWNERS, _POLICY = (2, 1, 13), (2, 2, 5)


class _Reference(NamedTuple):
    uid: str
    kind: str
    name: str
    raw: bytes = b""  # as it is written in protobuf


class _Object(NamedTuple):
    uid: str
    owners: tuple[_Reference, ...] = ()
    claim: _Reference | None = None  # of a volume that is deleted with it


@dataclass
class Protection:
    """What has to be changed."""

    orphans: dict[bytes, tuple[_Reference, ...]] = field(default_factory=dict)  # objects, each with its lost owners
    volumes: dict[bytes, _Reference] = field(default_factory=dict)  # each with its lost claim
    unread: int = 0  # objects that are encrypted, or in an unknown form

    @property
    def lost(self) -> list[str]:
        """The objects that others name."""
        references = [*(each for own in self.orphans.values() for each in own), *self.volumes.values()]
        return sorted({f"{each.kind} {each.name}" for each in references})

    def applied(self, key: bytes, value: bytes) -> bytes:
        """Without the lost owners, and with the policy Retain. Never longer than before."""
        if key not in self.orphans and key not in self.volumes:
            return value
        lost = self.orphans.get(key, ())
        if value.startswith(_PROTOBUF):
            data = replaced(value[4:], _OWNERS, {each.raw: None for each in lost})
            policies: dict[bytes, bytes | None] = {b"Delete": b"Retain", b"Recycle": b"Retain"}
            return _PROTOBUF + (replaced(data, _POLICY, policies) if key in self.volumes else data)
        document = json.loads(value)
        owners = document["metadata"].pop("ownerReferences", None) or ()
        if kept := [each for each in owners if str(each.get("uid")) not in {one.uid for one in lost}]:
            document["metadata"]["ownerReferences"] = kept
        if key in self.volumes:
            document["spec"]["persistentVolumeReclaimPolicy"] = "Retain"
        text = json.dumps(document, separators=(",", ":"), ensure_ascii=False).encode(errors="surrogatepass")
        return text if len(text) <= len(value) else value


def kind_of(key: bytes) -> str:
    """secrets, or cert-manager.io/certificates; empty: it is no object of Kubernetes."""
    __, __, group, resource, *rest = (*key.decode(errors="replace").split("/"), "", "", "", "")
    if not key.startswith(b"/") or not resource:
        return ""
    name = f"{group}/{resource}" if rest[0] and ("." in group or group == "services") else group
    return {"minions": "nodes", "services/specs": "services", "services/endpoints": "endpoints"}.get(name, name)


def name_of(key: bytes) -> str:
    """Without the prefix that all have."""
    return key.decode(errors="replace").removeprefix("/").partition("/")[2]


def protection(values: Iterable[tuple[bytes, bytes]]) -> Protection:
    """values: all objects, by their keys."""
    found, uids, hidden = Protection(), set[str](), set[tuple[str, str]]()
    dependents: dict[bytes, _Object] = {}
    for key, value in (each for each in values if kind_of(each[0]) not in ("", "events", "masterleases", "ranges")):
        read = _read(value, kind_of(key) == "persistentvolumes")
        if read is None:
            found.unread += 1
            hidden.add((posixpath.basename(kind_of(key))[:4], posixpath.basename(name_of(key))))
            continue
        uids.add(read.uid)
        if read.owners or read.claim:
            dependents[key] = read

    def is_lost(reference: _Reference) -> bool:
        """The UID of an encrypted one is unknown, so it goes by its name, and by the beginning of its kind."""
        return (
            reference.uid not in uids and (reference.kind.lower()[:4], posixpath.basename(reference.name)) not in hidden
        )

    for key, read in dependents.items():
        if lost := tuple(filter(is_lost, read.owners)):
            found.orphans[key] = lost
        if read.claim is not None and read.claim.uid not in uids:
            found.volumes[key] = read.claim
    return found


def _read(value: bytes, is_volume: bool) -> _Object | None:
    with suppress(Malformed, ValueError, TypeError, KeyError, AttributeError, RecursionError):
        if value.startswith(_PROTOBUF):
            return _of_protobuf(value, is_volume)
        if value.startswith(b"{"):
            return _of_json(json.loads(value), is_volume)
    return None


def _named(namespace: str, name: str) -> str:
    return f"{namespace}/{name}" if namespace else name


def _of_protobuf(data: bytes, is_volume: bool) -> _Object:
    def text(message: dict[int, int | Span], field: int) -> str:
        return data[slice(*part(message, field))].decode(errors="replace")

    whole = first(data, part(first(data, (4, len(data))), 2))
    metadata, owners = first(data, part(whole, 1)), []
    for span in (part({0: value}, 0) for place, value, __ in fields(data, part(whole, 1)) if place == 13):
        own = first(data, span)
        owners.append(
            _Reference(text(own, 4), text(own, 1), _named(text(metadata, 3), text(own, 3)), data[slice(*span)])
        )
    spec = first(data, part(whole, 2)) if is_volume else {}
    claim = first(data, part(spec, 4))
    is_deleted = text(claim, 4) and text(spec, 5) != "Retain"
    bound = (
        _Reference(text(claim, 4), "PersistentVolumeClaim", _named(text(claim, 2), text(claim, 3)))
        if is_deleted
        else None
    )
    return _Object(text(metadata, 5), tuple(owners), bound)


def _of_json(document: Mapping[str, Any], is_volume: bool) -> _Object:
    metadata, spec = document["metadata"], document["spec"] if is_volume else {}
    namespace, claim = str(metadata.get("namespace", "")), spec.get("claimRef") or {}
    owners = (
        _Reference(str(o["uid"]), str(o["kind"]), _named(namespace, str(o["name"])))
        for o in metadata.get("ownerReferences") or ()
    )
    is_deleted = claim.get("uid") and spec.get("persistentVolumeReclaimPolicy", "Retain") != "Retain"
    bound = (
        _Reference(str(claim["uid"]), "PersistentVolumeClaim", _named(claim["namespace"], claim["name"]))
        if is_deleted
        else None
    )
    return _Object(str(metadata.get("uid")), tuple(owners), bound)
