"""One form for the rules of iptables and nftables."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from functools import cached_property

__all__ = ["Act", "Chain", "Match", "Rule", "match", "reverse_path", "without_counters"]

# What the kernel changes by itself in the text of a rule or a route.
_COUNTERS = re.compile(r"(?<=counter )packets \d+ bytes \d+|# handle \d+|\bexpires \d\w*|\[\d+:\d+\]| -c \d+ \d+")


@dataclass(frozen=True)
class Match:
    """A condition: these fields of a packet fit one of the rows.

    The field "chance" is decided at random. Any other field that a packet lacks cannot be evaluated.
    """

    fields: tuple[str, ...]
    # A value is a word, NAME*, NETWORK/PREFIX, LOW-HIGH or NUMBER/MASK.
    rows: tuple[tuple[str, ...], ...] = ()
    is_negated: bool = False
    # The program without which the condition is unknown.
    needs: str = ""
    # The rule's text does not show the condition.
    is_hidden: bool = False


@dataclass(frozen=True)
class Act:
    """What a rule does."""

    # accept | drop | reject | return | jump | goto | dnat | snat | mark | notrack | unknown
    kind: str
    # A chain; the address of a NAT, if not the interface's; or for a mark, BITS-TO-FLIP/BITS-TO-CLEAR.
    value: str = ""
    port: int = 0


@dataclass(frozen=True)
class Rule:
    """A rule. A node may have 100,000, so only those that a packet meets are parsed."""

    # As its tool prints it, without the chain.
    text: str
    read: Callable[[], Iterable[Match | Act]] = field(compare=False)
    # Only in nftables.
    handle: int = 0

    @cached_property
    def steps(self) -> tuple[Match | Act, ...]:
        """Return the conditions and the actions."""
        try:
            return tuple(self.read())
        except (ValueError, LookupError, TypeError):
            return (Act("unknown"),)

    @property
    def is_whole(self) -> bool:
        """Tell whether the text has all conditions, so that it would make the same rule again."""
        return not any(isinstance(each, Match) and each.is_hidden for each in self.steps)


@dataclass(frozen=True)
class Chain:
    """A chain. Only a base chain has a hook."""

    # The program that changes it: nft, iptables, ip6tables-legacy, …
    tool: str
    # ip | ip6 | inet
    family: str
    table: str
    name: str
    rules: tuple[Rule, ...]
    hook: str = ""
    priority: int = 0
    policy: str = "accept"
    is_nat: bool = False

    @property
    def key(self) -> tuple[str, str, str, str]:
        """Return what tells this chain from the others of its node."""
        return self.tool, self.family, self.table, self.name


def match(name: str, *values: str, is_negated: bool = False) -> Match:
    """Return the condition that one field has one of the values."""
    return Match((name,), tuple((each,) for each in values), is_negated)


def reverse_path(is_strict: bool, has_mark: bool, is_negated: bool) -> Match:
    """Return the condition that a route leads back to the source; if strict, through the packet's own interface."""
    ways = ("same",) if is_strict else ("same", "other")
    return match("marked way back" if has_mark else "way back", *ways, is_negated=is_negated)


def without_counters(text: str) -> str:
    """Return a text that quotes rules or routes, without their counters, handles and lifetimes."""
    return _COUNTERS.sub("", text)
