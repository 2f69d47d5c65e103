"""The keys of service accounts, and the tokens that pods have: part of the facts of layer pki."""

from __future__ import annotations

import base64
import hashlib
import json
from dataclasses import dataclass
from datetime import datetime, timezone

from ..records import Section

__all__ = ["AccountKey", "Token", "account_keys", "tokens"]


@dataclass(frozen=True)
class AccountKey:
    """A service account key, identified by its public half."""

    # signs | takes (kube-apiserver accepts what it signed)
    role: str
    path: str
    # empty if the file is unreadable or has several keys
    public_sha256: str = ""
    # state of the file; "unparsable" if it contains no complete key
    state: str = "ok"
    # epoch seconds
    mtime: int = 0


@dataclass(frozen=True)
class Token:
    """The token of a service account in a pod's volume."""

    # in a timestamped directory, which the kubelet removes when it writes a new token
    path: str
    # NAMESPACE/NAME, or its UID
    pod: str
    # public_sha256 of the key that signed it
    key: str
    # epoch seconds; it was issued then or earlier
    written: int
    # whether the token comes from a Secret, and so is never renewed
    stored: bool = False


def account_keys(section: Section) -> tuple[AccountKey, ...]:
    """Return the service account keys that the components' flags name."""
    return tuple(_key(entry, section) for entry in section.all("account") if entry.count("|") >= 2)


def _key(entry: str, section: Section) -> AccountKey:
    role, __, rest = entry.partition("|")
    path, __, body = rest.rpartition("|")
    file = section.file(path)
    try:
        digest = hashlib.sha256(base64.b64decode(body, validate=True)).hexdigest() if body else ""
    except ValueError:
        digest = ""
    is_damaged = file.state == "ok" and not digest and body != "several"
    state = "unparsable" if is_damaged else file.state.replace("not reported", "ok")
    return AccountKey(role, path, digest, state, file.mtime)


def tokens(section: Section) -> tuple[Token, ...]:
    """Return the pods' tokens whose header names the signing key, as it does since Kubernetes 1.17."""
    return tuple(token for row in section.all("token") if (token := _token(row)))


def _token(row: str) -> Token | None:
    try:
        header, pod, path = row.split("|", 2)
        volume, __, directory, __ = path.split("/")[-4:]
        key = _decoded(json.loads(_decoded(header))["kid"]).hex()
        written = datetime.strptime(directory.split(".")[2], "%Y_%m_%d_%H_%M_%S").replace(tzinfo=timezone.utc)
    except (ValueError, LookupError, TypeError):
        return None
    return Token(path, pod, key, int(written.timestamp()), volume.endswith("secret")) if key else None


def _decoded(word: str) -> bytes:
    return base64.urlsafe_b64decode(word + "==")
