"""Backups in a directory of the controller."""

from __future__ import annotations

import os
import secrets
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from .errors import BackupError, NameTaken
from .streams import CHUNK, Reader, Writer

__all__ = ["Directory", "remove_abandoned"]

_ABANDONED = 3600  # seconds without a write, after which an unfinished file counts as left by a killed run


def remove_abandoned(directory: Path) -> None:
    """Remove the unfinished files that killed runs have left in the directory."""
    for path in directory.glob(".kuberevive-*.part"):
        with suppress(OSError):  # another run was faster, or the file is another user's
            if time.time() - path.stat().st_mtime > _ABANDONED:
                path.unlink()


class Directory:
    """A Store in a local directory."""

    def __init__(self, location: str) -> None:
        self._path = Path(location).expanduser().absolute()
        self.location = str(self._path)

    def sizes(self) -> dict[str, int]:
        """Map each file's name to its size."""
        found = {}
        with self._errors("read"):
            for each in self._files():
                with suppress(FileNotFoundError):  # another run has just removed the file
                    found[each.name] = each.stat().st_size
        return found

    def prepare(self) -> None:
        """Create the directory, and remove the unfinished files of killed runs."""
        with self._errors("written to"):
            self._path.mkdir(mode=0o700, parents=True, exist_ok=True)
            remove_abandoned(self._path)

    @contextmanager
    def reading(self, name: str) -> Iterator[Reader]:
        """Open a file for reading."""
        with self._errors("read"), (self._path / name).open("rb", CHUNK) as file:
            yield file

    @contextmanager
    def writing(self, name: str, *, keep: bool = True) -> Iterator[Writer]:
        """Yield a temporary file. With keep, the file gets its name once all data is on the disk."""
        unfinished = self._path / f".{name}.{secrets.token_hex(6)}.part"
        try:
            with self._errors("written to"):
                with os.fdopen(os.open(unfinished, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb", CHUNK) as file:
                    yield file
                    file.flush()
                    os.fsync(file.fileno())
                if keep:
                    self._publish(unfinished, name)
        finally:
            with suppress(OSError):
                unfinished.unlink()
        with suppress(OSError):  # not every file system can sync a directory
            descriptor = os.open(self._path, os.O_RDONLY)
            try:
                os.fsync(descriptor)
            finally:
                os.close(descriptor)

    def remove(self, name: str) -> bool:
        """Remove the file if it exists. Return True, because a directory keeps no old versions."""
        with self._errors("written to"):
            (self._path / name).unlink(missing_ok=True)
        return True

    def _publish(self, unfinished: Path, name: str) -> None:
        """Give the file its name. Unlike a rename, a hard link never replaces the file of another run."""
        try:
            os.link(unfinished, self._path / name)
        except OSError as error:
            if isinstance(error, FileExistsError) or (self._path / name).exists():
                raise NameTaken(self.location, name) from None
            unfinished.rename(self._path / name)  # the file system has no hard links

    def _files(self) -> list[Path]:
        return [each for each in self._path.iterdir() if each.is_file()] if self._path.exists() else []

    @contextmanager
    def _errors(self, how: str) -> Iterator[None]:
        """Turn an OSError in the block into a BackupError that says "could not be `how`"."""
        try:
            yield
        except OSError as error:
            why = error.strerror or error
            raise BackupError(
                f"{self.location} could not be {how} ({why}): correct that, or kuberevive_backup"
            ) from None
