"""The errors that backups raise."""

from __future__ import annotations

__all__ = ["BackupError", "NameTaken", "NoRecipient"]


class BackupError(Exception):
    """One sentence for the operator: what is wrong, where, and what to do. It never contains a secret."""


class NoRecipient(BackupError):
    """A backup has no public key yet. The command offers to make one, or to use one, in the file `public`."""

    def __init__(self, message: str, public: str) -> None:
        super().__init__(message)
        self.public = public


class NameTaken(BackupError):
    """The location already has a file of that name, which is never replaced."""

    def __init__(self, location: str, name: str) -> None:
        super().__init__(f"{location}/{name} exists already and was not replaced: run again")
