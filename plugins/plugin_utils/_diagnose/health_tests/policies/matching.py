"""What all kinds of policies share: a packet, its two ends, label selectors, and answers that may be unknown."""

from __future__ import annotations

import ipaddress
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any, Literal

__all__ = [
    "CLOSED",
    "End",
    "Flow",
    "Json",
    "Labels",
    "Maybe",
    "Way",
    "every",
    "has_port",
    "is_within",
    "negated",
    "only_known",
    "selects",
    "some",
]

Json = Mapping[str, Any]
# None: it cannot be told.
Maybe = bool | None
Way = Literal["ingress", "egress"]

# No application should listen here, and Linux gives this port to no client. The pod's kernel answers with a reset.
CLOSED = 61009


@dataclass(frozen=True)
class Labels:
    """The labels of an object, as far as they are known."""

    known: Mapping[str, str] = field(default_factory=dict)
    # The object may have more labels whose keys begin like this; "" stands for any key.
    unread: tuple[str, ...] = ()

    def test(self, key: str, holds: Callable[[str | None], bool]) -> Maybe:
        """Apply a test to the value of a label, or to None if the object lacks that label."""
        return None if key not in self.known and key.startswith(self.unread) else holds(self.known.get(key))

    def with_those(self, others: Labels, prefix: str) -> Labels:
        """Add the labels of another object, each with a prefix."""
        known = {**self.known, **{prefix + key: value for key, value in others.known.items()}}
        return Labels(known, (*self.unread, *(prefix + each for each in others.unread)))


@dataclass(frozen=True)
class End:
    """The sender or the receiver of a packet, after a Service's address was translated."""

    # "other" is an address that belongs to no known pod, such as that of a node's DNS cache.
    kind: Literal["pod", "apiserver", "other"]
    # Empty if it is unknown.
    address: str = ""
    namespace: str = ""
    labels: Labels = Labels()
    namespace_labels: Labels = Labels()


@dataclass(frozen=True)
class Flow:
    """The first packet of a request."""

    source: End
    target: End
    # tcp | udp
    protocol: str
    # 0 if it is unknown.
    port: int

    def peer(self, way: Way) -> End:
        """Return the end that a rule for this direction names."""
        return self.target if way == "egress" else self.source


def every(answers: Iterable[Maybe]) -> Maybe:
    """Return whether all answers are true."""
    found: Maybe = True
    for each in answers:
        if each is False:
            return False
        found = found and each
    return found


def some(answers: Iterable[Maybe]) -> Maybe:
    """Return whether any answer is true."""
    found: Maybe = False
    for each in answers:
        if each:
            return True
        found = None if each is None else found
    return found


def negated(answer: Maybe) -> Maybe:
    """Return the opposite of a known answer."""
    return None if answer is None else not answer


def only_known(rule: Json, *keys: str) -> Maybe:
    """Return None if the rule sets another field than these, because that field may narrow the rule. Else True."""
    return None if any(value and key not in keys for key, value in rule.items()) else True


def selects(selector: Json | None, labels: Labels, key_of: Callable[[str], str] = str) -> Maybe:
    """Evaluate a label selector of Kubernetes."""
    terms = [(key, "In", [value]) for key, value in ((selector or {}).get("matchLabels") or {}).items()]
    terms += [(t["key"], t["operator"], t.get("values") or []) for t in (selector or {}).get("matchExpressions") or ()]
    return every(_holds(labels, key_of(key), operator, values) for key, operator, values in terms)


def _holds(labels: Labels, key: str, operator: str, values: list[str]) -> Maybe:
    is_met = labels.test(key, lambda value: value in values if operator in ("In", "NotIn") else value is not None)
    return {"In": is_met, "Exists": is_met, "NotIn": negated(is_met), "DoesNotExist": negated(is_met)}.get(operator)


def is_within(address: str, networks: Iterable[str], but: Iterable[str] = ()) -> Maybe:
    """Tell whether the address is in one of the networks, and in none of the exceptions."""

    def contains(network: str) -> Maybe:
        return ipaddress.ip_address(address) in ipaddress.ip_network(str(network), strict=False) if address else None

    return every((some(map(contains, networks)), negated(some(map(contains, but)))))


def has_port(flow: Flow, protocol: str, first: int | str | None, last: int | str | None = None) -> Maybe:
    """Tell whether the packet goes to a port, a range or a named port. Without a protocol or a port, any will do."""
    if protocol.lower() not in ("", "any", flow.protocol):
        return False
    if first in (None, "", 0, "0"):
        return True
    if not str(first).isdecimal():  # the names of a pod's ports are not read
        return False if flow.port == CLOSED else None
    return int(str(first)) <= flow.port <= int(last or str(first)) if flow.port else None
