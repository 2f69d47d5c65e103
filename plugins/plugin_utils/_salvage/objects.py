"""Keeps controllers from deleting what is left of a damaged cluster, because its owner or its claim was lost."""

from __future__ import annotations

import json
import posixpath
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from .._inspect.etcd.salvage import RETAINED
from .syntax import PROTOBUF, document_of, type_of
from .wire import Malformed, Span, coded, fields, parse_message, part, replaced

__all__ = ["Protection", "kind_of", "name_of", "protection"]

_ENDED = ("Succeeded", "Failed")
# Numbers of the fields, from the envelope on.
_METADATA, _OWNERS, _POLICY = (2, 1), (2, 1, 13), (2, 2, 5)


class _Reference(NamedTuple):
    uid: str
    kind: str
    name: str
    # as it is written in protobuf
    raw: bytes = b""


class _Object(NamedTuple):
    uid: str
    owners: tuple[_Reference, ...] = ()
    # of a volume that is deleted with it
    claim: _Reference | None = None
    # The reclaim policy of a volume, unless that is Retain.
    policy: str = ""
    # The node of a pod that has not ended.
    node: str = ""


@dataclass
class Protection:
    """The objects to change so that no controller deletes them, and those that cannot be protected."""

    # objects, each with its lost owners
    orphans: dict[bytes, tuple[_Reference, ...]] = field(default_factory=dict)
    # each with its lost claim
    volumes: dict[bytes, _Reference] = field(default_factory=dict)
    # All other volumes that get the policy Retain, each with the policy that it had.
    retained: dict[bytes, str] = field(default_factory=dict)
    # Objects whose key is missing, or whose form is unknown.
    closed: list[bytes] = field(default_factory=list)
    # Pods whose Node object is lost, and that no owner would replace. Kubernetes deletes such pods.
    stranded: list[bytes] = field(default_factory=list)

    @property
    def unread(self) -> int:
        """Return the number of objects that could not be checked."""
        return len(self.closed)

    @property
    def lost(self) -> list[str]:
        """Return kind and name of the lost owners and claims that other objects refer to."""
        references = [*(each for own in self.orphans.values() for each in own), *self.volumes.values()]
        return sorted({f"{each.kind} {each.name}" for each in references})

    def changes(self, key: bytes) -> bool:
        """Return whether that object has to be changed."""
        return key in self.orphans or key in self.volumes or key in self.retained

    def applied(self, key: bytes, value: bytes) -> bytes:
        """Return the decrypted value without its lost owners, and with the policy Retain."""
        if not self.changes(key):
            return value
        lost, earlier = self.orphans.get(key, ()), self.retained.get(key)
        is_retained = key in self.volumes or key in self.retained
        if value.startswith(PROTOBUF):
            data = replaced(value[4:], _OWNERS, {each.raw: None for each in lost})
            if earlier:
                metadata = data[slice(*part(parse_message(data, part(parse_message(data, (0, len(data))), 2)), 1))]
                label = coded(11, coded(1, RETAINED.encode()) + coded(2, earlier.encode()))
                data = replaced(data, _METADATA, {metadata: metadata + label})
            policies: dict[bytes, bytes | None] = {b"Delete": b"Retain", b"Recycle": b"Retain"}
            return PROTOBUF + (replaced(data, _POLICY, policies) if is_retained else data)
        document = document_of(value)
        owners = document["metadata"].pop("ownerReferences", None) or ()
        if kept := [each for each in owners if str(each.get("uid")) not in {one.uid for one in lost}]:
            document["metadata"]["ownerReferences"] = kept
        if earlier:
            document["metadata"]["labels"] = {**(document["metadata"].get("labels") or {}), RETAINED: earlier}
        if is_retained:
            document["spec"]["persistentVolumeReclaimPolicy"] = "Retain"
        return json.dumps(document, separators=(",", ":"), ensure_ascii=False).encode(errors="surrogatepass")


def kind_of(key: bytes) -> str:
    """Return the key's resource, such as secrets or cert-manager.io/certificates, or "" if it names no object."""
    __, __, group, resource, *rest = (*key.decode(errors="replace").split("/"), "", "", "", "")
    if not key.startswith(b"/") or not resource:
        return ""
    name = f"{group}/{resource}" if rest[0] and ("." in group or group == "services") else group
    return {"minions": "nodes", "services/specs": "services", "services/endpoints": "endpoints"}.get(name, name)


def name_of(key: bytes) -> str:
    """Return the key as text, without its first component (/registry/)."""
    return key.decode(errors="replace").removeprefix("/").partition("/")[2]


def protection(values: Iterable[tuple[bytes, bytes]], has_gaps: bool = False) -> Protection:
    """Find the objects whose owner, claim or node is lost. values has all objects, decrypted where possible.

    has_gaps: changes are lost, so every volume is retained. A lost change may have set that policy, or have scaled up
    the StatefulSet that would now delete its claims; and an operator may delete the claims of a lost custom resource.
    """
    nodes: set[str] = set()
    found, uids, hidden = Protection(), set[str](), set[tuple[str, str]]()
    dependents: dict[bytes, _Object] = {}
    for key, value in (each for each in values if kind_of(each[0]) not in ("", "events", "masterleases", "ranges")):
        nodes.update(key.decode(errors="replace").split("/minions/")[1:])
        read = _read(value, kind_of(key) == "persistentvolumes")
        if read is None:
            found.closed.append(key)
            hidden.add((posixpath.basename(kind_of(key))[:4], posixpath.basename(name_of(key))))
            continue
        uids.add(read.uid)
        if read.owners or read.policy or read.node:
            dependents[key] = read

    def is_lost(reference: _Reference) -> bool:
        """Return whether the object is missing. An encrypted one has no known UID, so name and kind are matched."""
        return (
            reference.uid not in uids and (reference.kind.lower()[:4], posixpath.basename(reference.name)) not in hidden
        )

    for key, read in dependents.items():
        if lost := tuple(filter(is_lost, read.owners)):
            found.orphans[key] = lost
        if read.claim is not None and read.claim.uid not in uids:
            found.volumes[key] = read.claim
        elif read.policy and has_gaps:
            found.retained[key] = read.policy
        is_mirror = any(each.kind == "Node" for each in read.owners)
        if has_gaps and read.node and read.node not in nodes and lost == read.owners and not is_mirror:
            found.stranded.append(key)
    return found


def _read(value: bytes, is_volume: bool) -> _Object | None:
    """Parse an object's UID and references; return None if the value is unreadable."""
    with suppress(Malformed, ValueError, TypeError, KeyError, AttributeError, RecursionError):
        if value.startswith(PROTOBUF):
            return _of_protobuf(value, is_volume)
        if value.startswith(b"{"):
            return _of_json(document_of(value), is_volume)
    return None


def _named(namespace: str, name: str) -> str:
    return f"{namespace}/{name}" if namespace else name


def _of_protobuf(data: bytes, is_volume: bool) -> _Object:
    """Read an object's UID and owners, a pod's node and a volume's claim from protobuf."""

    def text(message: dict[int, int | Span], field: int) -> str:
        return data[slice(*part(message, field))].decode(errors="replace")

    whole = parse_message(data, part(parse_message(data, (4, len(data))), 2))
    metadata, owners = parse_message(data, part(whole, 1)), []
    for span in (part({0: value}, 0) for place, value, __ in fields(data, part(whole, 1)) if place == 13):
        own = parse_message(data, span)
        owners.append(
            _Reference(text(own, 4), text(own, 1), _named(text(metadata, 3), text(own, 3)), data[slice(*span)])
        )
    found, kind = _Object(text(metadata, 5), tuple(owners)), type_of(data)
    if kind == "v1 Pod" and text(parse_message(data, part(whole, 3)), 1) not in _ENDED:
        return found._replace(node=text(parse_message(data, part(whole, 2)), 10))
    spec = parse_message(data, part(whole, 2)) if is_volume or kind == "v1 PersistentVolume" else {}
    claim = parse_message(data, part(spec, 4))
    return _with_policy(found, text(spec, 5), text(claim, 4), _named(text(claim, 2), text(claim, 3)))


def _with_policy(volume: _Object, policy: str, uid: str, name: str) -> _Object:
    """Add the reclaim policy and the claim (uid, name) to a volume whose policy is Delete or Recycle."""
    if policy not in ("Delete", "Recycle"):
        return volume
    return volume._replace(policy=policy, claim=_Reference(uid, "PersistentVolumeClaim", name) if uid else None)


def _of_json(document: Mapping[str, Any], is_volume: bool) -> _Object:
    """Read an object's UID and owners, a pod's node and a volume's claim from JSON."""
    kind = f"{document.get('apiVersion')} {document.get('kind')}"
    metadata, spec = document["metadata"], document["spec"] if is_volume or kind == "v1 PersistentVolume" else {}
    namespace, claim = str(metadata.get("namespace", "")), spec.get("claimRef") or {}
    owners = (
        _Reference(str(o["uid"]), str(o["kind"]), _named(namespace, str(o["name"])))
        for o in metadata.get("ownerReferences") or ()
    )
    found = _Object(str(metadata.get("uid")), tuple(owners))
    if kind == "v1 Pod" and document.get("status", {}).get("phase") not in _ENDED:
        return found._replace(node=str(document["spec"].get("nodeName", "")))
    name = _named(claim.get("namespace", ""), claim.get("name", ""))
    return _with_policy(found, spec.get("persistentVolumeReclaimPolicy", ""), str(claim.get("uid") or ""), name)
