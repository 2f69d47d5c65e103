"""Reads from a file of etcd where its pods are, and which volumes their claims have."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from .._inspect.etcd.placed import Placed, StoredClaim, StoredPod, StoredSet, StoredVolume
from .._inspect.pods.roles import primaries_among
from .cipher import Keys, NoKey
from .objects import kind_of, name_of
from .salvage import newest
from .stream import Files, Value
from .syntax import PROTOBUF
from .wire import Malformed, Span, fields, number, parse_message, part

__all__ = ["placement"]

_KINDS = ("pods", "persistentvolumeclaims", "persistentvolumes", "statefulsets")
_MOST = 1 << 26  # bytes of values that are kept in memory


class _Server(NamedTuple):
    """A pod with a claim."""

    uid: str
    label_values: tuple[str, ...]
    containers: tuple[str, ...]


@dataclass
class _Kept:
    """The values of those kinds that a scan has passed, by their places."""

    values: dict[Value, bytes] = field(default_factory=dict)
    size: int = 0

    def see(self, key: bytes, place: Value, data: memoryview) -> None:
        if self.size + len(data) <= _MOST and kind_of(key) in _KINDS:
            self.values[place] = bytes(data)
            self.size += len(data)


def placement(files: Files, keys: Keys) -> Placed:
    """Read the files once, and again for what was too large to keep. Raises Unsalvageable or ReadFailed."""
    kept, found = _Kept(), Placed()
    remains = newest(files, kept.see)
    wanted = {key: item.value for key, item in remains.state.items.items() if item.value and kind_of(key) in _KINDS}
    ended, unread = set[str](), list[str]()
    servers: dict[str, _Server] = {}

    def add(values: Iterable[tuple[bytes, bytes]]) -> None:
        for key, value in (pair for pair in values if pair[0] in wanted):
            try:
                _add(found, ended, servers, kind_of(key), keys.open(key, value).plain)
            except (NoKey, ValueError):
                unread.append(name_of(key))

    def read() -> None:
        unread.clear()
        if all(place in kept.values for place in wanted.values()):
            add((key, kept.values[place]) for key, place in wanted.items())
        else:
            files.read(lambda stream: add(remains.values(stream)))

    read()
    while unread and keys.fetch():  # a KMS plugin has given further keys
        read()
    if unread:
        return Placed(f"{unread[0]} cannot be decrypted, or is not protobuf")
    labelled = primaries_among({name: server.label_values for name, server in servers.items()})
    primaries = {server.uid: server.containers for name, server in servers.items() if name in labelled}
    return replace(found, ended=tuple(sorted(ended)), primaries=primaries)


def _add(found: Placed, ended: set[str], servers: dict[str, _Server], kind: str, data: bytes) -> None:
    """Add one object. The numbers are those of the fields in the API's generated.proto."""

    def at(span: Span, *path: int) -> Span:
        for each in path:
            span = part(parse_message(data, span), each)
        return span

    def text(span: Span, *path: int) -> str:
        return data[slice(*at(span, *path))].decode(errors="replace")

    def repeated(span: Span, wanted: int) -> list[Span]:
        return [value for place, value, __ in fields(data, span) if place == wanted and isinstance(value, tuple)]

    if not data.startswith(PROTOBUF):
        raise Malformed
    whole = at((len(PROTOBUF), len(data)), 2)
    metadata, spec = at(whole, 1), at(whole, 2)
    space, uid = text(metadata, 3), text(metadata, 5)
    name = f"{space}/{text(metadata, 1)}".removeprefix("/")
    if kind == "pods" and text(whole, 3, 1) in ("Succeeded", "Failed"):
        ended.add(uid)
    elif kind == "pods":
        volumes = {text(volume, 1): text(volume, 2, 10, 1) for volume in repeated(spec, 1)}
        claims = tuple(f"{space}/{claim}" for claim in volumes.values() if claim)
        inline = tuple(volume for volume, claim in volumes.items() if not claim)
        host_paths = tuple(filter(None, (text(volume, 2, 1, 1) for volume in repeated(spec, 1))))
        found.pods[uid] = StoredPod(name, text(spec, 10), claims, inline, host_paths)
        if claims:
            found.graces[name] = number(parse_message(data, spec), 4)
            label_values = tuple(text(label, 2) for label in repeated(metadata, 11))
            containers = tuple(text(container, 8).rpartition("/")[2] for container in repeated(at(whole, 3), 8))
            servers[name] = _Server(uid, label_values, containers)
    elif kind == "persistentvolumeclaims":
        found.claims[name] = StoredClaim(uid, text(spec, 3))
    elif kind == "persistentvolumes":
        found.volumes[name] = StoredVolume(text(spec, 2, 3, 1) or text(spec, 2, 20, 1))
    else:
        templates = tuple(text(template, 1, 1) for template in repeated(spec, 4))
        found.sets[name] = StoredSet(number(parse_message(data, spec), 1), templates)
