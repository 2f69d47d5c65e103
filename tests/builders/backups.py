"""Backups of a cluster that only pretends, written by the product's own code."""

from __future__ import annotations

import hashlib
from dataclasses import replace
from datetime import datetime, timezone
from pathlib import Path

import pyrage

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.archive import packing
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.store import Store, opened, put_backup
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.backup import (
    SNAPSHOT,
    Backup,
    Blob,
    Entry,
    Index,
    Machine,
    Proof,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster

__all__ = ["CONTENTS", "DATA", "INDEX", "Key", "entry", "stored", "verified", "with_backup"]

DATA = bytes(range(256)) * 1024  # several blocks of age
CONTENTS = {"m1": {"/etc/kubernetes/ssl/ca.key": b"the key", "/etc/kubernetes/a name, with 'quotes'": b""}}


def entry(path: str, content: bytes = b"text", **more) -> Entry:
    return Entry(path, size=len(content), sha256=hashlib.sha256(content).hexdigest(), **more)


_ENTRIES = (
    Entry("/etc/kubernetes/pki", "link", target="ssl"),
    Entry("/etc/kubernetes/ssl", "directory", "755"),
    *(entry(path, content) for path, content in CONTENTS["m1"].items()),
)
INDEX = Index(
    made=datetime(2026, 1, 2, 3, 4, 5, tzinfo=timezone.utc),
    cluster="c" * 64,
    snapshot=Blob(SNAPSHOT, len(DATA), hashlib.sha256(DATA).hexdigest()),
    proof=Proof(revision=900, uid="u1", keys=500, own=40, kinds=60),
    machines=(Machine("m1", ("masters", "etcd"), addresses=(("eth0", "192.0.2.11"),), entries=_ENTRIES),),
)


class Key:
    """A new one, in a file as age-keygen writes it."""

    def __init__(self, path: Path) -> None:
        identity = pyrage.x25519.Identity.generate()
        self.recipient, self.identity, self.path = identity.to_public(), identity, str(path)
        path.write_text(f"# public key: {self.recipient}\n{identity}\n")


def stored(store: Store, key: Key, index: Index = INDEX, data: bytes = DATA) -> str:
    """The name of the archive."""
    index = replace(index, snapshot=Blob(SNAPSHOT, len(data), hashlib.sha256(data).hexdigest()))
    store.prepare()

    def write(sink, dated):
        with packing(sink, [key.recipient], dated, CONTENTS) as packer:
            packer.add(dated.snapshot, [data])

    return put_backup(store, index, write).name


def verified(store, name, key):
    """Read an archive to its end. Return its index, and the files of m1 under that host's name."""
    with opened(store, name, key.path) as unpacker:
        files = unpacker.files(["m1"])
        unpacker.verify()
        return unpacker.index, files


def with_backup(cluster: Cluster, *machines: Machine, revision: int = 900, allow: tuple[str, ...] = ()) -> Cluster:
    """As if the run had opened one of these machines."""
    index = replace(INDEX, machines=machines, proof=replace(INDEX.proof, revision=revision))
    return replace(cluster, backup=Backup("/srv/backups", index.name, index), allow=cluster.allow | set(allow))
