"""Parses node addresses in the form that ssh takes. Pure."""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from ipaddress import IPv6Address

from kuberevive.commands import UsageError

__all__ = ["Login", "login"]

_FORM = re.compile(r"(?:\[(?P<six>[^]]+)\]|(?P<name>\w[\w.-]*))(?::(?P<port>[0-9]{1,5}))?")


@dataclass(frozen=True)
class Login:
    """The first nodes to contact, and the user and port for all nodes. Empty values leave the configured defaults."""

    hosts: tuple[str, ...]
    user: str
    port: str


def login(addresses: Sequence[str]) -> Login:
    """Parse one or more [USER@]HOST[:PORT]. Raise UsageError if one is invalid, or if users or ports differ."""
    users, hosts, ports = zip(*map(_parts, addresses), strict=True)
    if len(set(users)) > 1 or len(set(ports)) > 1:
        raise UsageError("all addresses must have the same user and port: for different ones, use an inventory (-i)")
    return Login(tuple(dict.fromkeys(hosts)), users[0], ports[0])


def _parts(address: str) -> tuple[str, str, str]:
    user, at, place = address.removeprefix("ssh://").rstrip(",").rpartition("@")
    if ":" in user:
        raise UsageError("an address cannot contain a password: leave it out, and use -k to be asked for it")
    found = _FORM.fullmatch(f"[{place}]" if _is_ipv6(place) else place)
    if (
        not found
        or (at and not re.fullmatch(r"\w[\w.@\\$-]*", user))
        or (found["six"] and not _is_ipv6(found["six"]))
        or not 0 < int(found["port"] or 22) < 65536
    ):
        raise UsageError(f"{address!r} is not an address: write root@192.0.2.11, ops@m1:2222 or root@[2001:db8::1]:22")
    return user, found["six"] or found["name"], found["port"] or ""


def _is_ipv6(text: str) -> bool:
    with suppress(ValueError):
        return bool(IPv6Address(text))
    return False
