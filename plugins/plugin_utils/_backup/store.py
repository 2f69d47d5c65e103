"""Lists, stores, opens and removes backups in a directory or bucket."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from dataclasses import replace
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Protocol

from .._diagnose.common.sizes import counted
from .._inspect.backup import Index, Receipt, parts_of
from .archive import Unpacker, unpacking
from .bucket import Bucket
from .directory import Directory
from .errors import BackupError, NameTaken
from .index import as_json, receipt_of
from .keys import identities
from .streams import CHUNK, Reader, Writer

__all__ = ["Store", "check_writable", "fits_receipt", "located", "opened", "prune", "put_backup", "receipts"]

_ATTEMPTS = 5  # to find a free name for an archive


class Store(Protocol):
    """A location that holds backup files. All methods raise BackupError on failure."""

    location: str

    def sizes(self) -> dict[str, int]:
        """Map each file's name to its size."""

    def prepare(self) -> None:
        """Make the store ready for writing, and clean up after killed runs."""

    def reading(self, name: str) -> AbstractContextManager[Reader]:
        """Open a file for reading."""

    def writing(self, name: str, *, keep: bool = True) -> AbstractContextManager[Writer]:
        """Store all data or nothing; raise NameTaken if the file exists. Without keep, drop the data at the end."""

    def remove(self, name: str) -> bool:
        """Remove the file if it is there. Return False if the store keeps its data as an earlier version."""


def located(location: str, endpoint: str = "") -> tuple[Store, str]:
    """Return the store for a location, and the archive's name if the location names one archive."""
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
    """Try what a backup needs, before a snapshot is taken. Create no file: Object Lock would keep it."""
    store.prepare()
    with store.writing("kuberevive-test", keep=False) as file:
        file.write(b"\n")
    store.sizes()


def receipts(store: Store) -> list[Receipt]:
    """Return a receipt for each archive, the oldest first."""
    sizes = store.sizes()
    found = [_receipt(store, name, sizes) for name in sizes if parts_of(name)[0]]
    return sorted((each for each in found if each is not None), key=lambda each: (each.made, each.name))


def fits_receipt(store: Store, name: str) -> bool:
    """Tell whether the archive has the size that its receipt records, so that it was not cut off."""
    sizes = store.sizes()
    try:
        receipt = _receipt(store, name, sizes) if name in sizes else None
    except BackupError:  # the archive itself may be readable and whole
        return False
    return receipt is not None and receipt.proof is not None


def _receipt(store: Store, name: str, sizes: dict[str, int]) -> Receipt | None:
    """Return an archive's stored receipt, else a minimal one. Return None if the archive is gone or not ours."""
    if _receipt_name(name) in sizes:
        try:
            with store.reading(_receipt_name(name)) as file:
                stored = receipt_of(file.read(CHUNK))
        except BackupError:
            if name in store.sizes():
                raise
            return None  # another run has just removed the backup
        if stored is not None and stored.name == name:
            damaged = replace(stored, size=sizes[name], proof=None, is_damaged=True)
            return stored if stored.size == sizes[name] else damaged
    try:
        made = datetime.strptime(parts_of(name)[1], "%Y%m%dT%H%M%SZ").replace(tzinfo=timezone.utc)
    except ValueError:  # no archive of ours has that name
        return None
    return Receipt(name, made, sizes[name], is_unreadable=_receipt_name(name) in sizes)


def put_backup(
    store: Store, index: Index, write: Callable[[Writer, Index], None], fingerprints: Collection[str] = ()
) -> Receipt:
    """Store an archive with its receipt, or neither. If another backup has taken the name, use the next second."""
    for seconds in range(_ATTEMPTS):
        dated = replace(index, made=index.made + timedelta(seconds=seconds))
        if not {dated.name, _receipt_name(dated.name)} & store.sizes().keys():
            with suppress(NameTaken):
                return _put(store, dated, write, fingerprints)
    raise NameTaken(store.location, index.name)


def _put(store: Store, index: Index, write: Callable[[Writer, Index], None], fingerprints: Collection[str]) -> Receipt:
    """Store the receipt before the archive gets its name: only an archive without a receipt would be kept for ever."""
    hosts, has_receipt = tuple(machine.name for machine in index.machines), False
    try:
        with store.writing(index.name) as file:
            write(sink := _Counting(file), index)
            receipt = Receipt(
                index.name, index.made, sink.size, index.proof, hosts, fingerprints=tuple(sorted(fingerprints))
            )
            with store.writing(_receipt_name(index.name)) as file_of_receipt:
                file_of_receipt.write(as_json(receipt))
            has_receipt = True
    except BaseException as error:
        with suppress(BackupError):
            if has_receipt and (isinstance(error, NameTaken) or index.name not in store.sizes()):
                store.remove(_receipt_name(index.name))
        raise
    return receipt


class _Counting:
    """A Writer that counts the bytes that it passes on."""

    def __init__(self, file: Writer) -> None:
        self._file, self.size = file, 0

    def write(self, data: bytes, /) -> int:
        self.size += len(data)
        return self._file.write(data)


def prune(store: Store, outdated: Collection[Receipt]) -> list[str]:
    """Remove these backups as far as the location allows it, and return sentences for the operator."""
    freed, errors = [], []
    for each in outdated:
        try:
            freed.append(store.remove(each.name))  # first, because an archive without a receipt is kept for ever
            with suppress(BackupError):  # a receipt without an archive is ignored
                store.remove(_receipt_name(each.name))
        except BackupError as error:
            errors.append(error)
    lines = [f"Removed {counted(freed, 'older backup')}."] if freed else []
    if not all(freed):
        lines.append("Note: the bucket keeps removed backups as earlier versions until a lifecycle rule expires them.")
    if errors:
        lines.append(f"Note: {counted(errors, 'older backup')} could not be removed, and may be locked: {errors[0]}.")
    return lines


def _receipt_name(name: str) -> str:
    return name.removesuffix(".tar.age") + ".json"


@contextmanager
def opened(store: Store, name: str, key: str) -> Iterator[Unpacker]:
    """Open a stored archive and yield its Unpacker. key is the path of the private key file."""
    keys = identities(key)
    if name not in store.sizes():
        raise BackupError(f"there is no backup {store.location}/{name}: correct kuberevive_backup")
    with store.reading(name) as file, unpacking(file, keys, f"{store.location}/{name}") as unpacker:
        yield unpacker
