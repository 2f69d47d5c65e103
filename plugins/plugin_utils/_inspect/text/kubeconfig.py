"""The one reader of kubeconfigs on the controller. What comes from a node holds no secret (see _sh/kubeconfig.sh)."""

from __future__ import annotations

import base64
import binascii
import posixpath
from dataclasses import dataclass
from functools import lru_cache
from typing import Any

import yaml

from ..records import FileFact
from .yaml_text import load_yaml

__all__ = ["Kubeconfig", "User", "decoded", "read_kubeconfig"]

_OTHER_WAYS = {"token", "tokenFile", "exec", "auth-provider", "username"}


@dataclass(frozen=True)
class User:
    """A kubeconfig's credentials. A user with neither a certificate nor `other_way` cannot log in."""

    name: str = ""
    # the certificate in base64, verbatim; empty if the value is not a certificate
    embedded: str | None = None
    # the certificate's path, if it is a file of its own
    path: str = ""
    # empty if the key is embedded, or there is none
    key_path: str = ""
    # the user logs in by token, plugin or password
    other_way: bool = False

    @property
    def has_certificate(self) -> bool:
        """Return whether the user has a client certificate, valid or not."""
        return self.embedded is not None or bool(self.path)

    @property
    def pem(self) -> str:
        """Return the embedded certificate as PEM, or ""."""
        return decoded(self.embedded or "")


@dataclass(frozen=True)
class Kubeconfig:
    """A kubeconfig, resolved by its current context. If that names no existing entry, the only entry is used."""

    # whether the current context exists
    context: bool = False
    cluster: str = ""
    server: str = ""
    # the cluster's CA in base64
    authority: str = ""
    user: User = User()
    users: tuple[User, ...] = ()
    # the names of all contexts
    contexts: tuple[str, ...] = ()


def read_kubeconfig(file: FileFact, context_name: str = "") -> Kubeconfig | None:
    """Parse a kubeconfig by its current context, or by `context_name`. Return None if the file is no kubeconfig."""
    data = _loaded(file.content) if file.usable else None
    if not isinstance(data, dict) or "users" not in data:
        return None
    wanted = context_name or _text(data, "current-context")
    contexts = _entries(data, "contexts", "context")
    context = _named(contexts, wanted)
    cluster = _named(_entries(data, "clusters", "cluster"), _text(context, "cluster"))
    users = _entries(data, "users", "user")
    return Kubeconfig(
        context=bool(wanted) and any(name == wanted for name, __ in contexts),
        cluster=_text(context, "cluster"),
        server=_text(cluster, "server"),
        authority=_text(cluster, "certificate-authority-data"),
        user=_user("", _named(users, _text(context, "user")), file.path),
        users=tuple(_user(name, entry, file.path) for name, entry in users),
        contexts=tuple(name for name, __ in contexts),
    )


@lru_cache(maxsize=4)
def _loaded(text: str) -> Any:
    """Return the parsed YAML, or None if it is invalid."""
    try:
        return load_yaml(text)
    except (yaml.YAMLError, ValueError):
        return None


def decoded(text: str) -> str:
    """Decode base64 to text, or return "" if that fails."""
    try:
        return base64.b64decode(text).decode("utf-8", errors="replace")
    except (binascii.Error, ValueError):
        return ""


def _text(entry: dict[str, Any], key: str) -> str:
    return str(entry.get(key) or "")


def _entries(data: dict[str, Any], plural: str, singular: str) -> list[tuple[str, dict[str, Any]]]:
    """Return (name, settings) for each of the kubeconfig's clusters, contexts or users."""
    listed = data.get(plural)
    named = (
        [(_text(e, "name"), e.get(singular)) for e in listed if isinstance(e, dict)] if isinstance(listed, list) else []
    )
    return [(name, entry if isinstance(entry, dict) else {}) for name, entry in named]


def _named(entries: list[tuple[str, dict[str, Any]]], wanted: str) -> dict[str, Any]:
    """Return the entry of that name, else the only entry, else {}. The reader on the node chooses alike."""
    alone = entries[0][1] if len(entries) == 1 else {}
    return next((entry for name, entry in entries if wanted and name == wanted), alone)


def _user(name: str, entry: dict[str, Any], path: str) -> User:
    folder = posixpath.dirname(path)  # a path in a kubeconfig is relative to where the kubeconfig is
    embedded = entry.get("client-certificate-data")  # takes precedence over a path
    certificate = _text(entry, "client-certificate") if embedded is None else ""
    key = _text(entry, "client-key") if not entry.get("client-key-data") else ""
    key = key or certificate
    return User(
        name=name,
        embedded=None if embedded is None else str(embedded),
        path=posixpath.join(folder, certificate) if certificate else "",
        key_path=posixpath.join(folder, key) if key else "",
        other_way=bool(_OTHER_WAYS & set(entry)),
    )
