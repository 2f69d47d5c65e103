"""The keys of age: public ones to encrypt a backup for, and the private one that opens it."""

from __future__ import annotations

import importlib
import os
import re
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from .errors import BackupError

__all__ = ["NO_RECIPIENT", "age", "generate", "identities", "recipients"]

_MOST = 1 << 20  # the most bytes read from a key file
_PUBLIC = re.compile(r"ssh-[\w-]+ +\S+|(?<!\S)age1\S*")
_PRIVATE = re.compile(r"AGE-SECRET-KEY-|PRIVATE KEY-", re.IGNORECASE)
NO_RECIPIENT = (
    "A backup contains all keys and Secrets of the cluster, so it is encrypted for a public key: name one with "
    "-e kuberevive_backup_recipients=FILE. On a terminal, 'kuberevive backup' offers to make a key; "
    "ssh-keygen -t ed25519 -N '' -f kuberevive-backup.key makes one, too. Keep the private key in two safe places"
)


def age() -> Any:
    """Import and return pyrage, which only backups need."""
    try:
        return importlib.import_module("pyrage")
    except ImportError:
        raise BackupError("backups need the Python package pyrage on the controller: pip install pyrage") from None


def generate(private: Path, public: Path) -> None:
    """Write a new key of age to two files. Never replace a file, and leave none after a failure."""
    identity, created = age().x25519.Identity.generate(), []
    recipient = identity.to_public()
    files = ((private, 0o600, f"# public key: {recipient}\n{identity}\n"), (public, 0o644, f"{recipient}\n"))
    for path, mode, text in files:
        try:
            with os.fdopen(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, mode), "w", encoding="ascii") as file:
                created.append(path)
                file.write(text)
                file.flush()
                os.fsync(file.fileno())
        except OSError as error:
            for each in created:
                each.unlink()
            raise BackupError(
                f"{path} could not be created ({error.strerror}): run this in another directory, "
                "or name a public key in kuberevive_backup_recipients"
            ) from None


def recipients(given: Iterable[str]) -> list[Any]:
    """Parse public keys, and files of them, into age recipients. An SSH key may be split over several items."""
    text = " ".join(_key_text(word) if os.path.isfile(os.path.expanduser(word)) else word for word in given)
    if not text.strip():
        raise BackupError(NO_RECIPIENT)
    if _PRIVATE.search(text):
        raise BackupError(
            "kuberevive_backup_recipients contains a private key: give its public key instead, "
            "which is in the .pub file beside it or in its comment"
        )
    before, *after = _PUBLIC.split(text)
    keys = _PUBLIC.findall(text)
    # What follows an SSH key is its comment.
    others = " ".join([before, *(rest for key, rest in zip(keys, after, strict=True) if key.startswith("age1"))])
    if others.strip():
        raise BackupError(
            f"{others.split()[0][:80]} in kuberevive_backup_recipients is neither a public key nor a file"
        )
    return [_recipient(key) for key in dict.fromkeys(keys)]


def _recipient(key: str) -> Any:
    library = age()
    try:
        return (library.x25519 if key.startswith("age1") else library.ssh).Recipient.from_str(" ".join(key.split()))
    except library.RecipientError:
        raise BackupError(
            f"{key[:70]} in kuberevive_backup_recipients is not a valid public key of age, ssh-ed25519 or ssh-rsa"
        ) from None


def identities(path: str) -> list[Any]:
    """Load the private age or SSH keys from a file."""
    if not path:
        raise BackupError("a backup can only be opened with its key: add -e kuberevive_backup_key=FILE")
    if _PRIVATE.search(path):
        raise BackupError("kuberevive_backup_key must be the path of the file with the key, not the key itself")
    library, text = age(), _key_text(path)
    try:
        if "PRIVATE KEY-" in text:
            return [library.ssh.Identity.from_buffer(f"{text}\n".encode())]
        found = [library.x25519.Identity.from_str(line) for line in text.split()]
    except library.IdentityError:
        found = []
    if not found:
        raise BackupError(f"{path} is not a private key of age or SSH, or it has a passphrase: give a copy without one")
    return found


def _key_text(path: str) -> str:
    """Return a key file's text without comments, blank lines, byte order mark or carriage returns."""
    try:
        with Path(path).expanduser().open(encoding="utf-8-sig", errors="replace") as file:
            lines = file.read(_MOST).splitlines()
    except OSError as error:
        raise BackupError(f"the key file {path} could not be read: {error.strerror}") from None
    return "\n".join(line.strip() for line in lines if line.strip() and not line.lstrip().startswith("#"))
