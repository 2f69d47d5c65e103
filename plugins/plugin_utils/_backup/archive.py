"""Packs and unpacks archives: tar inside age. The index is first and large members last, so small files read fast."""

from __future__ import annotations

import hashlib
import tarfile
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from typing import IO, Any, cast
from urllib.parse import quote

from .._inspect.backup import Blob, Entry, Index
from .errors import BackupError
from .index import as_json, index_of
from .streams import Reader, Writer, decrypting, encrypting

__all__ = ["Contents", "Packer", "Unpacker", "blob_of", "packing", "unpacking"]

Contents = Mapping[str, Mapping[str, bytes]]  # host -> path -> content
_INDEX = "index.json"
_LARGEST_INDEX = 1 << 28  # bytes
_PIECE = 1 << 18  # bytes. tarfile copies each piece several times, which is slower with larger ones


def blob_of(host: str, entry: Entry) -> Blob:
    """Return the archive member that holds this file of a host."""
    return Blob(f"nodes/{quote(host, safe='').replace('..', '%2E%2E')}{entry.path}", entry.size, entry.sha256)


def _members(index: Index) -> list[Blob]:
    files = (blob_of(m.name, each) for m in index.machines for each in m.entries if each.kind == "file")
    return [*files, index.snapshot, *index.images]


class Packer:
    """Adds members. Links and directories are only in the index, so that tar cannot be led out of its directory."""

    def __init__(self, plain: IO[bytes], index: Index) -> None:
        self._plain, self._time = plain, int(index.made.timestamp())
        self.added: list[Blob] = []

    def add(self, blob: Blob, chunks: Iterable[bytes]) -> None:
        """Write one member. Raise BackupError if its size or checksum differs from the index."""
        head = tarfile.TarInfo(blob.name)
        head.size, head.mode, head.mtime = blob.size, 0o600, self._time
        self._plain.write(head.tobuf(tarfile.PAX_FORMAT))
        for chunk in _checked(blob, chunks, f"{blob.name} was cut off or changed while it was copied: run again"):
            self._plain.write(chunk)
        self._plain.write(bytes(-blob.size % tarfile.BLOCKSIZE))
        self.added.append(blob)


@contextmanager
def packing(sink: Writer, recipients: list[Any], index: Index, contents: Contents) -> Iterator[Packer]:
    """Write the index and the machines' files, and yield a Packer. The caller adds the snapshot, then the images."""
    with encrypting(sink, recipients) as plain:
        packer, text = Packer(plain, index), as_json(index)
        packer.add(Blob(_INDEX, len(text), hashlib.sha256(text).hexdigest()), [text])
        for machine in index.machines:
            for entry in (each for each in machine.entries if each.kind == "file"):
                packer.add(blob_of(machine.name, entry), [contents[machine.name][entry.path]])
        yield packer
        if packer.added[1:] != _members(index):
            raise BackupError("the archive does not have all members of its index: run again")
        plain.write(bytes(2 * tarfile.BLOCKSIZE))


class Unpacker:
    """Reads the members of one archive, each at most once and in their order. All its methods raise BackupError."""

    def __init__(self, plain: Reader, name: str) -> None:
        self._plain, self._name = plain, name
        with self._as_tar():
            # The TarFile owns nothing that needs closing.
            self._tar = tarfile.open(fileobj=cast(Any, plain), mode="r|", bufsize=_PIECE)  # noqa: SIM115
            first = self._tar.next()
        if first is None or first.name != _INDEX or not first.isreg() or first.size > _LARGEST_INDEX:
            raise BackupError(f"{name} is no backup of Kuberevive: it does not begin with {_INDEX}")
        self.index = index_of(b"".join(self._chunks(first)), name)
        self._left = {blob.name: blob for blob in _members(self.index)}
        # The members whose checksum has not been confirmed, and the rest of the member that was returned last.
        self._unchecked = dict.fromkeys(self._left)
        self._current: Iterator[bytes] = iter(())

    def files(self, hosts: Iterable[str]) -> dict[str, dict[str, bytes]]:
        """Return the contents of these hosts' files, by host and path."""
        wanted = set(hosts)
        return {
            machine.name: {
                each.path: b"".join(self.member(blob_of(machine.name, each)))
                for each in machine.entries
                if each.kind == "file"
            }
            for machine in self.index.machines
            if machine.name in wanted
        }

    def member(self, blob: Blob) -> Iterator[bytes]:
        """Skip to a member and return its chunks. The checksum is verified only after the last chunk."""
        while (found := self._next()) is not None:
            if found[0] == blob:
                self._current = found[1]
                return self._current
            _drain(found[1])
        raise self._lacking(blob.name)

    def verify(self) -> None:
        """Read the rest of the archive, and check that all members are present and intact."""
        _drain(self._current)
        while (found := self._next()) is not None:
            _drain(found[1])
        while self._plain.read(_PIECE):  # only its last block shows that an encrypted file is whole
            pass
        if self._unchecked:
            raise self._lacking(next(iter(self._unchecked)))

    def _lacking(self, member: str) -> BackupError:
        """Return the error for an archive that lacks `member`."""
        return BackupError(f"{self._name} is incomplete, because it lacks {member}: use another backup")

    def _next(self) -> tuple[Blob, Iterator[bytes]] | None:
        """Return the next member and its content, both checked against the index, or None at the end."""
        with self._as_tar():
            info = self._tar.next()
        if info is None:
            return None
        blob = self._left.pop(info.name, None)
        if blob is None or not info.isreg() or info.size != blob.size:
            raise BackupError(
                f"{self._name} is not used, because {info.name[:200]!r} in it leaves its directory "
                "or is not as in its index"
            )
        return blob, self._content(blob, info)

    def _content(self, blob: Blob, info: tarfile.TarInfo) -> Iterator[bytes]:
        why = f"{blob.name} in {self._name} does not match its checksum: use another backup"
        yield from _checked(blob, self._chunks(info), why)
        del self._unchecked[blob.name]

    def _chunks(self, info: tarfile.TarInfo) -> Iterator[bytes]:
        with self._as_tar():
            file = self._tar.extractfile(info)
            while file and (chunk := file.read(_PIECE)):
                yield chunk

    @contextmanager
    def _as_tar(self) -> Iterator[None]:
        """Turn a TarError in the block into a BackupError."""
        try:
            yield
        except tarfile.TarError as error:
            raise BackupError(
                f"{self._name} is cut off, or is no backup of Kuberevive ({error}): use another one"
            ) from None


@contextmanager
def unpacking(source: Reader, identities: list[Any], name: str) -> Iterator[Unpacker]:
    """Decrypt an archive and yield its Unpacker. name is used in messages."""
    with decrypting(source, identities, name) as plain:
        yield Unpacker(plain, name)


def _checked(blob: Blob, chunks: Iterable[bytes], why: str) -> Iterator[bytes]:
    """Yield the chunks, then raise BackupError(why) if their size or checksum is wrong."""
    digest, size = hashlib.sha256(), 0
    for chunk in chunks:
        digest.update(chunk)
        size += len(chunk)
        yield chunk
    if (size, digest.hexdigest()) != (blob.size, blob.sha256):
        raise BackupError(why)


def _drain(chunks: Iterable[bytes]) -> None:
    for __ in chunks:
        pass
