"""Backups in a directory of the controller."""

from __future__ import annotations

import os
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.errors import BackupError
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.streams import CHUNK, Reader, Writer

__all__ = ["Directory"]

_ABANDONED = 3600  # seconds without a write, after which an unfinished file is that of a run that was killed


class Directory:
    """See Store."""

    def __init__(self, location: str) -> None:
        self._path = Path(location).expanduser().absolute()
        self.location = str(self._path)

    def sizes(self) -> dict[str, int]:
        """Of all files, by name."""
        with self._errors("read"):
            return {each.name: each.stat().st_size for each in self._files()}

    def prepare(self) -> None:
        """Creates it, and removes what killed runs have left."""
        with self._errors("written to"):
            self._path.mkdir(mode=0o700, parents=True, exist_ok=True)
            for each in self._path.glob(".kuberevive-*.part"):
                if time.time() - each.stat().st_mtime > _ABANDONED:
                    each.unlink(missing_ok=True)

    @contextmanager
    def reading(self, name: str) -> Iterator[Reader]:
        """That file."""
        with self._errors("read"), (self._path / name).open("rb", CHUNK) as file:
            yield file

    @contextmanager
    def writing(self, name: str) -> Iterator[Writer]:
        """It gets its name when all of it is on the disk."""
        unfinished = self._path / f".{name}.{os.getpid()}.part"
        try:
            with self._errors("written to"):
                with os.fdopen(os.open(unfinished, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb", CHUNK) as file:
                    yield file
                    file.flush()
                    os.fsync(file.fileno())
                unfinished.rename(self._path / name)
        finally:
            with suppress(OSError):
                unfinished.unlink()
        with suppress(OSError):  # not every file system can do that
            descriptor = os.open(self._path, os.O_RDONLY)
            try:
                os.fsync(descriptor)
            finally:
                os.close(descriptor)

    def remove(self, name: str) -> None:
        """If it is there."""
        with self._errors("written to"):
            (self._path / name).unlink(missing_ok=True)

    def _files(self) -> list[Path]:
        return [each for each in self._path.iterdir() if each.is_file()] if self._path.exists() else []

    @contextmanager
    def _errors(self, how: str) -> Iterator[None]:
        try:
            yield
        except OSError as error:
            why = error.strerror or error
            raise BackupError(
                f"{self.location} could not be {how} ({why}): correct that, or kuberevive_backup"
            ) from None
