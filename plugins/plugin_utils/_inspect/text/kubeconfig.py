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
    """How a kubeconfig logs in. Without a certificate and another way: not at all."""

    name: str = ""
    embedded: str | None = None  # its certificate in base64, verbatim; empty: the value is not a certificate
    path: str = ""  # of its certificate, if that is a file of its own
    key_path: str = ""  # empty: the key is embedded, or there is none
    other_way: bool = False  # by token, plugin or password

    @property
    def has_certificate(self) -> bool:
        """Whether it logs in with one, be it good or not."""
        return self.embedded is not None or bool(self.path)

    @property
    def pem(self) -> str:
        """The embedded certificate."""
        return decoded(self.embedded or "")


@dataclass(frozen=True)
class Kubeconfig:
    """A kubeconfig, resolved by its current context. If that names no existing entry, the only entry is used."""

    context: bool = False  # whether its current context is there
    cluster: str = ""
    server: str = ""
    authority: str = ""  # the cluster's CA in base64
    user: User = User()
    users: tuple[User, ...] = ()
    contexts: tuple[str, ...] = ()  # the names of all


def read_kubeconfig(file: FileFact, context_name: str = "") -> Kubeconfig | None:
    """context_name: instead of the current one. None: it is not a kubeconfig."""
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
    try:
        return load_yaml(text)
    except (yaml.YAMLError, ValueError):
        return None


def decoded(text: str) -> str:
    """What is embedded as base64; empty if it is none."""
    try:
        return base64.b64decode(text).decode("utf-8", errors="replace")
    except (binascii.Error, ValueError):
        return ""


def _text(entry: dict[str, Any], key: str) -> str:
    return str(entry.get(key) or "")


def _entries(data: dict[str, Any], plural: str, singular: str) -> list[tuple[str, dict[str, Any]]]:
    """Each with its name."""
    listed = data.get(plural)
    named = (
        [(_text(e, "name"), e.get(singular)) for e in listed if isinstance(e, dict)] if isinstance(listed, list) else []
    )
    return [(name, entry if isinstance(entry, dict) else {}) for name, entry in named]


def _named(entries: list[tuple[str, dict[str, Any]]], wanted: str) -> dict[str, Any]:
    """The entry of that name, else the only one there is, else nothing. The node's reader chooses alike."""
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
