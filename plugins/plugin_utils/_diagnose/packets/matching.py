"""Compare a packet with a condition. None means that the answer is unknown."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Mapping

from ..._inspect.packets.ip_text import is_within, network_of
from ..._inspect.packets.netfilter import Match

__all__ = ["every", "fits", "holds"]

_CHOSEN = (32768, 60999)  # the ports that Linux gives to clients
_STATES = ("new", "established", "related", "invalid", "untracked", "dnat", "snat")
_SYNONYMS = {"6": "tcp", "17": "udp", "4": "ipencap", "ipip": "ipencap", "ipv4": "ip", "ipv6": "ip6"}


def every(answers: Iterable[bool | None]) -> bool | None:
    """Return False if any answer is, otherwise None if any is unknown, otherwise True."""
    found = set(answers)
    return False if False in found else None if None in found else True


def holds(condition: Match, fields: Mapping[str, object]) -> bool | None:
    """Tell whether a packet with these fields meets the condition. Return None if that cannot be evaluated."""
    if any(name not in fields for name in condition.fields):
        return None
    found = {
        every(fits(name, fields[name], wanted) for name, wanted in zip(condition.fields, row, strict=False))
        for row in condition.rows
    }
    return not condition.is_negated if True in found else None if None in found else condition.is_negated


def fits(name: str, actual: object, wanted: str) -> bool | None:
    """Tell whether the value of a field fits one value of a condition."""
    try:
        if isinstance(actual, frozenset):
            return wanted in actual if wanted in _STATES else None
        if isinstance(actual, int):
            return _is_port(actual, wanted) if name.endswith(("port", "length")) else _has_bits(actual, wanted)
        if name.endswith("addr"):
            return _is_address(str(actual), wanted)
    except (ValueError, TypeError):
        return None
    if name == "protocol" and wanted == "ipv4":
        return actual == "ipencap"
    return str(actual).startswith(wanted[:-1]) if wanted.endswith("*") else actual in (wanted, _SYNONYMS.get(wanted))


def _is_port(port: int, wanted: str) -> bool | None:
    """Compare a port. A client is taken not to have chosen the single port that a rule names."""
    low, high = int(wanted.partition("-")[0]), int(wanted.rpartition("-")[2])
    if port:
        return low <= port <= high
    if low == high or high < _CHOSEN[0] or low > _CHOSEN[1]:
        return False
    return True if low <= _CHOSEN[0] and high >= _CHOSEN[1] else None


def _has_bits(number: int, wanted: str) -> bool:
    bits, __, mask = wanted.partition("/")
    return number & int(mask or "0xffffffff", 0) == int(bits, 0)


def _is_address(address: str, wanted: str) -> bool:
    if network_of(wanted):
        return is_within(address, wanted)
    low, high, own = (int(ipaddress.ip_address(each)) for each in (*wanted.split("-"), address))
    return low <= own <= high
