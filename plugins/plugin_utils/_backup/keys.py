"""The keys of age: public ones to encrypt a backup for, and the private one that opens it."""

from __future__ import annotations

import importlib
import os
import re
import shlex
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

from .errors import BackupError, NoRecipient

__all__ = [
    "PRIVATE_FILE",
    "PUBLIC_FILE",
    "age",
    "generate",
    "identities",
    "is_key",
    "is_private_key",
    "items",
    "or_usual",
    "recipients",
]

# Where the command puts a new key.
PRIVATE_FILE = Path("kuberevive-backup.key")
PUBLIC_FILE = Path("kuberevive-backup.key.pub")
_VARIABLE = "kuberevive_backup_recipients"
_WHY = "A backup contains all keys and Secrets of the cluster, so it is encrypted for a public key"
_MOST = 1 << 20  # the most characters of a key file
_PRIVATE = re.compile(r"AGE-SECRET-KEY-|PRIVATE KEY-", re.IGNORECASE)
# A public key, and its comment. That of an SSH key needs no #.
_PUBLIC = re.compile(r"(age1[^\s#]*)\s*(#.*)?|((?:ssh|ecdsa|sk)-[\w@.-]+\s+[^\s#]+)(.*)")
_ANY_KEY = re.compile(r"age1[a-z0-9]{50}|AAAA[\w+/]{40}")


def or_usual(given: object) -> object:
    """Return the given recipients, or else the public key that a first backup has left in the current directory.

    Whoever could have put a key there could read the backups, so nobody else may have write access.
    """
    if any(items(given)) or not os.path.isfile(PUBLIC_FILE):
        return given
    seen = [PUBLIC_FILE.stat(), os.stat(".")]
    if any(each.st_uid not in (0, os.geteuid()) or each.st_mode & 0o022 for each in seen):
        raise NoRecipient(
            f"{_WHY}. This directory has one, but other users could have put it there: "
            f"to use it, add -e {_VARIABLE}={PUBLIC_FILE}",
            str(PUBLIC_FILE),
        )
    return [str(PUBLIC_FILE)]


def _no_recipient(public: Path) -> NoRecipient:
    """Return the error for a backup without a recipient. `public` is the file in which its key is expected."""
    what = f": name one with -e {_VARIABLE}=FILE" if public == PUBLIC_FILE else f", but {public} does not exist"
    private = shlex.quote(str(public.with_name(PRIVATE_FILE.name)))
    return NoRecipient(
        f"{_WHY}{what}. On a terminal, 'kuberevive backup' offers to make a key; "
        f"ssh-keygen -t ed25519 -N '' -f {private} makes one, too. Keep the private key in two safe places",
        str(public),
    )


def is_key(text: str) -> bool:
    """Tell whether a text is a public or a private key, and not the name of a file."""
    return is_private_key(text) or bool(_PUBLIC.fullmatch(text) and _ANY_KEY.search(text))


def is_private_key(text: str) -> bool:
    """Tell whether a text contains a private key."""
    return bool(_PRIVATE.search(text))


def age() -> Any:
    """Import and return pyrage, which only backups need."""
    try:
        return importlib.import_module("pyrage")
    except ImportError:
        raise BackupError("backups need the Python package pyrage on the control machine: pip install pyrage") from None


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


def recipients(given: object) -> list[Any]:
    """Parse public keys, and files of them, from a list or a text. Each item and each line must hold a key."""
    _refuse_private(_VARIABLE, str(given))
    found: dict[str, Any] = {}
    listed = list(items(given))
    if len(listed) == 1 and Path(listed[0]).name == PUBLIC_FILE.name and not (_is_file(listed[0]) or is_key(listed[0])):
        raise _no_recipient(Path(os.path.abspath(os.path.expanduser(listed[0]))))
    for number, item in enumerate(listed, 1):
        place = f"{_VARIABLE}, item {number}"
        if _is_file(item):
            found |= dict(_in_file(item))
        elif not _PUBLIC.fullmatch(item):
            raise BackupError(f"{place}: {item[:200]} is neither a public key nor a file: correct or remove it")
        elif any(word.endswith(".pub") or _is_file(word) for word in item.split()[2:]):
            raise BackupError(f"{place}: a file follows the key, as if it were its comment: put a comma between them")
        else:
            found |= dict([_recipient(place, item)])
    if not found:
        raise _no_recipient(PUBLIC_FILE)
    return list(found.values())


def items(given: object, directory: str = "") -> Iterator[str]:
    """Yield each file name, and each key with its comment. A list's item is only divided at its line ends.

    A text is not divided if it names a file. A relative name is looked for in `directory`.
    """
    if isinstance(given, list | tuple):
        yield from (line for item in given for __, line in _lines(str(item or "")))
        return
    for __, line in _lines(str(given or "").strip().removeprefix("[").removesuffix("]")):
        for part in [line] if _is_file(line, directory) else line.split(","):
            text = part.strip().strip("'\"")
            # Blanks divide items, too, up to the first comment.
            pattern = r"(?:ssh|ecdsa|sk)-[\w@.-]+\s+AAAA.*|age1\S*\s*#.*|\S+"
            yield from [text] if _is_file(text, directory) else re.findall(pattern, text)


def _is_file(text: str, directory: str = "") -> bool:
    return os.path.isfile(os.path.join(directory, os.path.expanduser(text)))


def _in_file(path: str) -> Iterator[tuple[str, Any]]:
    lines = _lines(_key_text(path))
    _refuse_private(f"{path} in {_VARIABLE}", str(lines))
    if not lines:
        raise BackupError(f"{path} in {_VARIABLE} has no public key: put the key into the file, or remove its name")
    return (_recipient(f"{path}, line {number}", line) for number, line in lines)


def _refuse_private(place: str, text: str) -> None:
    if is_private_key(text):
        raise BackupError(
            f"{place} contains a private key: give its public key instead, "
            "which is in the .pub file beside it or in its comment"
        )


def _recipient(place: str, line: str) -> tuple[str, Any]:
    """Return the key of a line, as text and as a recipient. No error quotes the line, which may be a secret."""
    library, found = age(), _PUBLIC.fullmatch(line)
    if found and _ANY_KEY.search(found[2] or found[4] or ""):
        raise BackupError(f"{place}: a second key is in the comment of the first: give it its own line, or remove it")
    with suppress(library.RecipientError):
        if found:
            key = " ".join((found[1] or found[3]).split())
            return key, (library.x25519 if found[1] else library.ssh).Recipient.from_str(key)
    raise BackupError(
        f"{place} is not a valid public key of age, ssh-ed25519 or ssh-rsa: "
        "write one whole key on each line, in UTF-8, and # before a comment"
    )


def identities(path: str) -> list[Any]:
    """Load the private age or SSH keys from a file."""
    if not path:
        raise BackupError("a backup can only be opened with its key: add -e kuberevive_backup_key=FILE")
    if is_private_key(path):
        raise BackupError("kuberevive_backup_key must be the path of the file with the key, not the key itself")
    library, text = age(), "\n".join(line for __, line in _lines(_key_text(path)))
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
    try:
        with Path(path).expanduser().open(encoding="utf-8-sig", errors="replace") as file:
            text = file.read(_MOST + 1)
    except OSError as error:
        raise BackupError(f"the key file {path} could not be read: {error.strerror}") from None
    if len(text) > _MOST:
        raise BackupError(f"{path} is larger than a megabyte, so it is no key file: correct the path")
    return text


def _lines(text: str) -> list[tuple[int, str]]:
    """Return the lines that are neither blank nor a comment, with their numbers."""
    numbered = enumerate(map(str.strip, text.splitlines()), 1)
    return [(number, line) for number, line in numbered if line and not line.startswith("#")]
