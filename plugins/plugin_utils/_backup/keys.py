"""The keys of age: public ones to encrypt a backup for, and the private one that opens it."""

from __future__ import annotations

import importlib
import os
import re
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.errors import BackupError

__all__ = ["age", "identities", "recipients"]

_MOST = 1 << 20  # bytes of a file with keys
_PUBLIC = re.compile(r"ssh-[\w-]+ +\S+|(?<!\S)age1\S*")
_PRIVATE = re.compile(r"AGE-SECRET-KEY-|PRIVATE KEY-", re.IGNORECASE)
_FIRST = (
    "A backup contains all keys and Secrets of the cluster, so it is encrypted for a public key. Make one with "
    "'age-keygen -o kuberevive-backup.key', and run again with -e kuberevive_backup_recipients=age1..., the public key that it prints. "
    "Keep the file in two safe places, away from the cluster and from the machine that makes the backups: no backup can be opened "
    "without it. The public key of an SSH key without a passphrase (ed25519 or RSA) works too"
)


def age() -> Any:
    """The library. Only backups need it."""
    try:
        return importlib.import_module("pyrage")
    except ImportError:
        raise BackupError("backups need the Python package pyrage on the controller: pip install pyrage") from None


def recipients(given: Iterable[str]) -> list[Any]:
    """Each is a public key, or a file with some. An SSH key may come as several words."""
    text = " ".join(_lines(word) if os.path.isfile(os.path.expanduser(word)) else word for word in given)
    if not text.strip():
        raise BackupError(_FIRST)
    if _PRIVATE.search(text):
        raise BackupError(
            "kuberevive_backup_recipients contains a private key: give its public key instead, which 'age-keygen -y FILE' prints"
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
    """The private keys in that file."""
    if not path:
        raise BackupError("a backup can only be opened with its key: add -e kuberevive_backup_key=FILE")
    if _PRIVATE.search(path):
        raise BackupError("kuberevive_backup_key must be the path of the file with the key, not the key itself")
    library, text = age(), _lines(path)
    try:
        if "PRIVATE KEY-" in text:
            return [library.ssh.Identity.from_buffer(f"{text}\n".encode())]
        found = [library.x25519.Identity.from_str(line) for line in text.split()]
    except library.IdentityError:
        found = []
    if not found:
        raise BackupError(f"{path} is not a private key of age or SSH, or it has a passphrase: give a copy without one")
    return found


def _lines(path: str) -> str:
    """Without comments, and as whatever editor has saved it."""
    try:
        with Path(path).expanduser().open(encoding="utf-8-sig", errors="replace") as file:
            lines = file.read(_MOST).splitlines()
    except OSError as error:
        raise BackupError(f"the key file {path} could not be read: {error.strerror}") from None
    return "\n".join(line.strip() for line in lines if line.strip() and not line.lstrip().startswith("#"))
