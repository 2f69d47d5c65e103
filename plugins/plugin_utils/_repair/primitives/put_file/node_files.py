"""Streams files from node to node through the controller, so that no machine holds a whole file in memory."""

from __future__ import annotations

import base64
import hashlib
import secrets
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from itertools import chain

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ...._diagnose.encryption.aes_cbc import decrypt_cbc
from ...._inspect.backup import BACKUP
from ...._transport.answer import Answer
from ...registry import Refuse
from ...step_report import StepResult
from ...transfer.archived import archived, archived_entry
from ...work import StepRefused, Work
from .agreement import agreeing_peer

__all__ = [
    "Source",
    "after_mark",
    "agreed",
    "completed",
    "in_backup",
    "no_source",
    "on_peers",
    "read",
    "read_bytes",
    "source_on",
    "streamed",
    "transfer",
]

_SCRIPT = "file_copy.sh"
_MARK = b"@data\n"
_MIB = 1048576
_COUNT = 8  # MiB in a piece, over a connection that cannot stream


@dataclass(frozen=True)
class Source:
    """A file on another node."""

    host: str
    path: str
    sha256: str
    size: int  # bytes
    mode: str = ""
    owner: str = ""  # USER:GROUP
    machine: str = ""  # as uname -m says
    is_program: bool = False  # names no other files, and has no secret


def agreed(work: Work, path: str, hosts: Sequence[str]) -> Source:
    """Return a source for a file that is identical on all hosts that have it, or the node's backup if none has it.

    Refuse if the copies differ or there is no source.
    """
    if source := on_peers(work, path, hosts) or in_backup(work, path):
        return source
    raise no_source(path)


def no_source(path: str) -> StepRefused:
    """Return the refusal for a file that no source has."""
    return StepRefused("no_source", f"no other node that can be reached has {path}: copy the right one manually")


def on_peers(work: Work, path: str, hosts: Sequence[str], machine: str = "") -> Source | None:
    """Return the file of the hosts, or None if none has it. Refuse if their files differ.

    With machine, consider only hosts of that architecture.
    """
    sources = (source_on(work, path, host) for host in hosts)
    found = {source.host: source for source in sources if source is not None and machine in ("", source.machine)}
    if not found:
        return None
    try:
        return found[agreeing_peer(path, {host: source.sha256 for host, source in found.items()})]
    except Refuse as no:
        raise StepRefused("no_source", no.reason) from None


def in_backup(work: Work, path: str) -> Source | None:
    """Return the node's own file in the run's backup, or None."""
    entry = archived_entry(work, work.host, path)
    return Source(BACKUP, path, entry.sha256, entry.size, entry.mode, entry.owner) if entry else None


def source_on(work: Work, path: str, host: str) -> Source | None:
    """Return the checksum and metadata of the file on that host, or None if they cannot be read."""
    with suppress(AnsibleConnectionFailure, AnsibleError):  # another host may have the file
        answer = work.pipe(_SCRIPT, {"do": "seen", "path": path}, 60, at=host)
        size, mode, owner, machine = (answer.values.get("meta") or "0   ").split(" ", 3)
        if answer.values.get("sha256"):
            return Source(host, path, answer.values["sha256"], int(size), mode, owner, machine)
    return None


def transfer(work: Work, source: Source, staged: str, to: str = "", secret: bool = False) -> None:
    """Copy the source to the path `staged` on the host `to` (default: the task's). Raise AnsibleError on failure.

    With secret, encrypt the data, because -vvv prints what a node answers. The password is only in the nodes' input.
    """
    where = {"path": source.path, "password": secrets.token_hex(32) if secret and source.host != BACKUP else ""}

    def take(data: Iterable[bytes], number: int = 0, upto: int = source.size) -> None:
        args = {**where, "do": "take", "number": number, "staged": staged, "size": source.size, "upto": upto}
        completed(work, work.pipe(_SCRIPT, args, 120, at=to, feed=data))

    if source.host == BACKUP:
        take([archived(work, work.host, source.path)])
        return
    if work.streams(source.host) and work.streams(to):
        work.pull(
            _SCRIPT,
            {**where, "do": "give"},
            source.host,
            lambda output: take(after_mark(output, f"{source.host}: {source.path}")),
        )
        return
    for number in range(0, max(1, -(-source.size // _MIB)), _COUNT):
        args = {**where, "do": "piece", "number": number, "count": _COUNT}
        piece = work.pipe(_SCRIPT, args, 120, at=source.host).values.get("piece", "")
        upto = min(source.size, (number + _COUNT) * _MIB)
        take([base64.b64decode(piece)], number, upto)
        work.progress(to, f"copy of {source.path.rpartition('/')[2]}", upto, source.size)


def streamed(work: Work, source: Source, take: Callable[[Iterator[bytes]], None]) -> None:
    """Pass the source's chunks to take as they arrive. Needs a connection that can stream."""

    def counted(output: Iterator[bytes]) -> Iterator[bytes]:
        """Yield the data in the script's output, and report the progress."""
        done = 0
        for chunk in after_mark(output, f"{source.host}: {source.path}"):
            done += len(chunk)
            work.progress(source.host, f"copy of {source.path.rpartition('/')[2]}", done, source.size)
            yield chunk

    work.pull(_SCRIPT, {"path": source.path, "do": "give"}, source.host, lambda output: take(counted(output)))


def after_mark(output: Iterator[bytes], name: str) -> Iterator[bytes]:
    """Return the output after the line @data. A login script may print something before that line."""
    head = b""
    while _MARK not in head:
        if (more := next(output, None)) is None:
            raise AnsibleError(f"{name} could not be read")
        head = head[-len(_MARK) :] + more
    return chain([head.partition(_MARK)[2]], output)


def completed(work: Work, answer: Answer) -> StepResult:
    """Return the result of a copy script. Raise AnsibleError if the script failed."""
    part = work.outcome(answer, "copy")
    if part.failed:
        raise AnsibleError(part.failed)
    return part


def read(work: Work, path: str, host: str, secret: bool = False) -> str:
    """Return the text of a host's small file, empty if it is missing. With secret, encrypt the transfer."""
    return read_bytes(work, path, host, secret).decode(errors="replace")


def read_bytes(work: Work, path: str, host: str, secret: bool = False) -> bytes:
    """Return the first MiB of a host's file, empty if it is missing. With secret, encrypt the transfer."""
    password = secrets.token_hex(32) if secret else ""
    answer = work.pipe(
        _SCRIPT, {"do": "piece", "path": path, "number": 0, "count": 1, "password": password}, 60, at=host
    )
    completed(work, answer)
    data = base64.b64decode(answer.values.get("piece", ""))
    return _decrypted(data, password) if secret and data.startswith(b"Salted__") else data


def _decrypted(data: bytes, password: str) -> bytes:
    """Decrypt the output of openssl enc -aes-256-cbc -md sha256. Key and IV are hashes of the password and salt."""
    seed = password.encode() + data[8:16]
    key = hashlib.sha256(seed).digest()
    try:
        return decrypt_cbc(key, hashlib.sha256(key + seed).digest()[:16] + data[16:])
    except ValueError:
        raise AnsibleError("a file was cut off in its encrypted transfer: run again") from None
