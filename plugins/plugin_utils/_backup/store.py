"""Where backups are kept, and which ones are there."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from contextlib import AbstractContextManager, contextmanager
from datetime import datetime, timezone
from pathlib import Path
from typing import Protocol

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.archive import Unpacker, unpacking
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.bucket import Bucket
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.directory import Directory
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.errors import BackupError
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.index import as_json, receipt_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.keys import identities
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.streams import CHUNK, Reader, Writer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.backup import Index, Receipt, parts_of

__all__ = ["Store", "check_writable", "chosen", "discard", "located", "opened", "put_receipt", "receipts"]


class Store(Protocol):
    """All its methods raise BackupError."""

    location: str

    def sizes(self) -> dict[str, int]:
        """Of all that is in it, by name."""

    def prepare(self) -> None:
        """Before something is written."""

    def reading(self, name: str) -> AbstractContextManager[Reader]:
        """The content."""

    def writing(self, name: str) -> AbstractContextManager[Writer]:
        """All or nothing."""

    def remove(self, name: str) -> None:
        """If it is there."""


def located(location: str, endpoint: str = "") -> tuple[Store, str]:
    """The store, and the name of the archive if the location is that of a single one."""
    is_bucket = location.startswith("s3://")
    if not location.strip() or ("://" in location and not is_bucket):
        raise BackupError(f"kuberevive_backup must be a directory or s3://BUCKET/PREFIX, not {location!r}")
    if is_bucket:
        above, __, name = location.rpartition("/")
        return (Bucket(above, endpoint), name) if name.endswith(".age") else (Bucket(location, endpoint), "")
    path = Path(location).expanduser()
    is_archive = path.is_file() or (path.suffix == ".age" and not path.is_dir())
    return (Directory(str(path.parent)), path.name) if is_archive else (Directory(location), "")


def check_writable(store: Store) -> None:
    """So that no snapshot is taken in vain."""
    store.prepare()
    try:
        with store.writing("kuberevive-test") as file:
            file.write(b"\n")
            raise _Enough
    except _Enough:
        pass


class _Enough(Exception):
    """Ends a write without a trace."""


def receipts(store: Store) -> list[Receipt]:
    """One for each archive, the oldest first."""
    sizes = store.sizes()
    found = [_receipt(store, name, sizes) for name in sizes if parts_of(name)[0]]
    return sorted((each for each in found if each is not None), key=lambda each: (each.made, each.name))


def _receipt(store: Store, name: str, sizes: dict[str, int]) -> Receipt | None:
    if _beside(name) in sizes:
        with store.reading(_beside(name)) as file:
            stored = receipt_of(file.read(CHUNK))
        if stored is not None and (stored.name, stored.size) == (name, sizes[name]):
            return stored
    try:
        return Receipt(
            name, datetime.strptime(parts_of(name)[1], "%Y%m%dT%H%M%SZ").replace(tzinfo=timezone.utc), sizes[name]
        )
    except ValueError:  # no archive of ours has that name
        return None


def put_receipt(store: Store, index: Index) -> Receipt:
    """For the archive that was just written."""
    size = store.sizes().get(index.name, 0)
    receipt = Receipt(index.name, index.made, size, index.proof, tuple(each.name for each in index.machines))
    with store.writing(_beside(index.name)) as file:
        file.write(as_json(receipt))
    return receipt


def discard(store: Store, receipt: Receipt) -> None:
    """The archive first: without its receipt, it would be kept for ever."""
    store.remove(receipt.name)
    store.remove(_beside(receipt.name))


def _beside(name: str) -> str:
    return name.removesuffix(".tar.age") + ".json"


def chosen(store: Store, authorities: Collection[str], hosts: Collection[str]) -> str:
    """The newest archive of a cluster that is not known to be unproven, else its newest.

    authorities: public_sha256 of the CAs that its nodes have. If none is left, the names of its hosts tell.
    """
    every = receipts(store)
    if not every:
        raise BackupError(
            f"there is no backup in {store.location}: name their directory, or one archive, in kuberevive_backup"
        )
    known = {each[:12] for each in authorities}
    own = [
        each for each in every if (each.cluster in known if known else not each.hosts or set(each.hosts) & set(hosts))
    ]
    if not own:
        raise BackupError(f"the backups in {store.location} are all of other clusters: correct kuberevive_backup")
    if not known and len({each.cluster for each in own}) > 1:
        raise BackupError(
            f"{store.location} has backups of several clusters with these hosts: name one archive in kuberevive_backup"
        )
    return ([each for each in own if each.proof is None or each.is_proven] or own)[-1].name


@contextmanager
def opened(store: Store, name: str, key: str) -> Iterator[Unpacker]:
    """key: the path of the file with the private key."""
    keys = identities(key)
    if name not in store.sizes():
        raise BackupError(f"there is no backup {store.location}/{name}: correct kuberevive_backup")
    with store.reading(name) as file, unpacking(file, keys, f"{store.location}/{name}") as unpacker:
        yield unpacker
