"""Parse what `ip -o` prints. Its JSON is not used, because the iproute2 of CentOS 7 and Ubuntu 18.04 lacks it."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping
from dataclasses import dataclass
from functools import lru_cache

__all__ = [
    "Address",
    "Link",
    "Route",
    "RouteRule",
    "Space",
    "is_within",
    "network_of",
    "read_route",
    "read_space",
    "version_of",
    "word_after",
]

_TYPES = ("local", "broadcast", "multicast", "anycast", "blackhole", "unreachable", "prohibit", "throw", "nat")
_LINK = re.compile(r"(\d+): ([^\s@]+)(?:@if(\d+)|@\S+)?: <(\S*)> mtu (\d+)")
_ADDRESS = re.compile(r"\d+: (\S+)\s+inet6? (\S+)")


@dataclass(frozen=True)
class Link:
    """A network interface."""

    name: str
    index: int = 0
    # The index of the other end of a veth pair.
    peer: int = 0
    flags: frozenset[str] = frozenset()
    mtu: int = 1500
    # bridge, veth, vxlan, …; empty for hardware.
    kind: str = ""
    master: str = ""
    mac: str = ""
    text: str = ""


@dataclass(frozen=True)
class Address:
    """An address of an interface."""

    device: str
    # ADDRESS/PREFIX
    text: str

    @property
    def address(self) -> str:
        """Return the address without its prefix length."""
        return self.text.partition("/")[0]


@dataclass(frozen=True)
class Route:
    """A route of any table."""

    # As `ip route add` takes it.
    text: str
    # unicast, blackhole, …
    kind: str
    to: str
    length: int
    via: str
    device: str
    table: str
    metric: int


@dataclass(frozen=True)
class RouteRule:
    """A line of `ip rule`."""

    version: int
    priority: int
    text: str


@dataclass(frozen=True)
class Space:
    """The network namespace of a node or a pod."""

    links: dict[str, Link]
    addresses: tuple[Address, ...]
    routes: tuple[Route, ...]
    rules: tuple[RouteRule, ...]
    # (interface, address) -> the line of `ip neigh`.
    neighbours: dict[tuple[str, str], str]

    def holder(self, address: str) -> Address | None:
        """Return the entry that gives this namespace the address, or None."""
        return next((each for each in self.addresses if each.address == address), None)

    def link(self, name: str) -> Link:
        """Return an interface. One that appeared between two dumps counts as up."""
        return self.links.get(name) or Link(name, flags=frozenset({"UP"}))


@lru_cache(maxsize=4096)
def network_of(text: str) -> ipaddress.IPv4Network | ipaddress.IPv6Network | None:
    """Return the network that an address or ADDRESS/PREFIX names, or None."""
    try:
        return ipaddress.ip_network(text, strict=False)
    except ValueError:
        return None


def is_within(inner: str, *outer: str) -> bool:
    """Tell whether an address or a network is a part of one of the others."""
    part = network_of(inner)
    return part is not None and any(
        whole is not None and part.network_address in whole and part.prefixlen >= whole.prefixlen
        for whole in map(network_of, outer)
    )


def version_of(address: str) -> int:
    """Return 4 or 6."""
    return 6 if ":" in address else 4


def word_after(text: str, key: str) -> str:
    """Return the word that follows the first occurrence of another, or ""."""
    words = text.split()
    return words[words.index(key) + 1] if key in words[:-1] else ""


def read_route(line: str) -> Route:
    """Parse a route. Raise ValueError if the line is none."""
    text = " ".join(re.sub(r" (linkdown|dead|offload|error -\d+|expires \S+)\b", "", line).split())
    first = text.partition(" ")[0]
    kind, to = (first, word_after(text, first)) if first in _TYPES else ("unicast", first)
    via = word_after(text, "via")
    if to == "default":
        to = "::/0" if ":" in via or " pref " in text or " error " in line else "0.0.0.0/0"
    length = ipaddress.ip_network(to, strict=False).prefixlen
    table, metric = word_after(text, "table") or "main", int(word_after(text, "metric") or 0)
    return Route(text, kind, to, length, via, word_after(text, "dev"), table, metric)


def read_space(text: str, rules: Mapping[int, str], neighbours: str) -> Space:
    """Parse the lines of links, addresses and routes, with the rules of each IP version and the neighbours."""
    links, addresses, routes = {}, [], []
    for line in filter(str.strip, text.splitlines()):
        if m := _LINK.match(line):
            kinds = re.findall(r"\\\s+(?!altname|alias|vf )([a-z\d]+)(?: |$)", line)
            links[m[2]] = Link(
                *(m[2], int(m[1]), int(m[3] or 0), frozenset(m[4].split(",")), int(m[5]), "".join(kinds[:1])),
                *(word_after(line, "master"), word_after(line, "link/ether"), line),
            )
        elif m := _ADDRESS.match(line):
            addresses.append(Address(m[1], m[2]))
        elif line.split()[0] in (*_TYPES, "default") or network_of(line.split()[0]):
            routes.append(read_route(line))
    listed = tuple(
        RouteRule(version, int(priority), " ".join(rest.split()))
        for version in (4, 6)
        for priority, rest in re.findall(r"(?m)^(\d+):\s(.*)", rules.get(version) or "32766: from all lookup main")
    )
    known = {(word_after(line, "dev"), line.partition(" ")[0]): line.strip() for line in neighbours.splitlines()}
    return Space(links, tuple(addresses), tuple(routes), listed, known)
