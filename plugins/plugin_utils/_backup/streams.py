"""Encrypts and decrypts streams. pyrage only works from file to file, so it runs in a thread behind a pipe."""

from __future__ import annotations

import fcntl
import os
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import IO, Any, Protocol

from .errors import BackupError
from .keys import age

__all__ = ["CHUNK", "Reader", "Writer", "decrypting", "encrypting"]

CHUNK = 1 << 20  # bytes


class Reader(Protocol):
    """A source of bytes."""

    def read(self, size: int, /) -> bytes:
        """Return up to size bytes, or no bytes at the end."""


class Writer(Protocol):
    """A destination for bytes."""

    def write(self, data: bytes, /) -> int:
        """Write all of the data, and return its length."""


class _Watched:
    """A file wrapper that remembers the file's error, which pyrage would replace with its own."""

    def __init__(self, file: Any) -> None:
        self._file = file
        self.error: Exception | None = None

    def read(self, size: int) -> Any:
        return self._call(self._file.read, size)

    def write(self, data: bytes) -> Any:
        return self._call(self._file.write, data)

    def flush(self) -> None:
        """Do nothing: the file's owner flushes it."""

    def _call(self, method: Callable[[Any], Any], argument: Any) -> Any:
        """Call the file's method, and record any exception in self.error before it propagates."""
        try:
            return method(argument)
        except Exception as error:
            self.error = error
            raise


@contextmanager
def encrypting(sink: Writer, recipients: list[Any]) -> Iterator[IO[bytes]]:
    """Yield a file whose data goes to the sink encrypted. Re-raise any error of the sink."""
    library, watched, (plain, source) = age(), _Watched(sink), _pipe()
    with _in_thread(lambda: library.encrypt_io(source, watched, recipients), source) as errors:
        try:
            yield plain
            plain.flush()
        except BrokenPipeError as error:  # the thread has ended, and its error says why
            errors.append(error)
        finally:
            with suppress(OSError):
                plain.close()
    if errors:
        raise watched.error or BackupError(f"the backup could not be encrypted: {errors[0]}")


@contextmanager
def decrypting(source: Reader, identities: list[Any], name: str) -> Iterator[Reader]:
    """Yield a reader of the decrypted source. Reading a missing or altered part raises BackupError."""
    library, watched, (sink, plain) = age(), _Watched(source), _pipe()
    with _in_thread(lambda: library.decrypt_io(watched, sink, identities), sink) as errors, plain as opened:
        yield _Checked(opened, lambda: (watched.error or _unreadable(name, errors[0])) if errors else None)


class _Checked:
    """A reader that raises the decrypting thread's error instead of reporting an early end of file."""

    def __init__(self, plain: IO[bytes], error: Callable[[], Exception | None]) -> None:
        self._plain, self._error = plain, error

    def read(self, size: int, /) -> bytes:
        data = self._plain.read(size)
        if len(data) < size and (error := self._error()):
            raise error
        return data


def _unreadable(name: str, error: BaseException) -> BackupError:
    """Return the error for a failed decryption: a wrong key, or a damaged archive."""
    if "no matching keys" in str(error).lower():
        return BackupError(f"{name} was not encrypted for this key: give the right one in kuberevive_backup_key")
    return BackupError(f"{name} is cut off, was altered, or is no backup ({error}): use another one")


def _pipe() -> tuple[IO[bytes], IO[bytes]]:
    """Return the write and read ends of a pipe, enlarged because pyrage moves only 8 KiB at a time."""
    reading, writing = os.pipe()
    with suppress(OSError, AttributeError):  # only Linux
        fcntl.fcntl(writing, fcntl.F_SETPIPE_SZ, CHUNK)
    return os.fdopen(writing, "wb", CHUNK), os.fdopen(reading, "rb", CHUNK)


@contextmanager
def _in_thread(work: Callable[[], None], pipe_end: IO[bytes]) -> Iterator[list[BaseException]]:
    """Run work in a thread and yield a list for its error, which is added before the thread's pipe end closes."""
    errors: list[BaseException] = []

    def run() -> None:
        try:
            work()
        except BaseException as error:  # a panic of Rust is no Exception
            errors.append(error)
        with suppress(OSError):
            pipe_end.close()

    thread = threading.Thread(target=run, daemon=True)
    thread.start()
    try:
        yield errors
    finally:
        thread.join()
