"""CiliumNetworkPolicy and CiliumClusterwideNetworkPolicy."""

from __future__ import annotations

import math
import re
from collections.abc import Iterator
from functools import lru_cache
from typing import Any

from .kubernetes import ORDER
from .matching import (
    DEFAULT,
    Action,
    End,
    Flow,
    Json,
    Labels,
    Maybe,
    Policy,
    Way,
    every,
    has_port,
    is_within,
    selects,
    some,
)

__all__ = ["of_cilium"]

_NAMESPACE, _OF_NAMESPACE = "io.kubernetes.pod.namespace", "io.cilium.k8s.namespace.labels."
# The kind of an end -> whether each entity has it. Other entities do not have it.
_ENTITIES: dict[str, dict[str, Maybe]] = {
    "pod": {"all": True, "cluster": True},
    "apiserver": {"all": True, "cluster": True, "kube-apiserver": True}
    | dict.fromkeys(("host", "remote-node", "world", "world-ipv4", "world-ipv6")),
}


def of_cilium(title: str, namespace: str, spec: Json, way: Way) -> Iterator[Policy]:
    """Translate one of a policy's specs: its rules that deny overrule those of all policies that allow."""
    allowing, denying = spec.get(way) or (), spec.get(f"{way}Deny") or ()
    isolates = (spec.get("enableDefaultDeny") or {}).get(way)
    isolates = bool(allowing or denying) if isolates is None else bool(isolates)

    def applies(end: End) -> Maybe:
        return namespace in ("", end.namespace) and selects(spec["endpointSelector"], _labels(end), _key)

    def denials(flow: Flow) -> Iterator[tuple[Action, Maybe]]:
        yield from (("deny", _matches(rule, flow, way, namespace)) for rule in denying)
        for each in (each for rule in allowing for each in rule.get("toRequires") or rule.get("fromRequires") or ()):
            yield "deny", selects(each, _labels(flow.peer(way)), _key) is not True

    def grants(flow: Flow) -> Iterator[tuple[Action, Maybe]]:
        return (("allow", _matches(rule, flow, way, namespace)) for rule in allowing)

    if spec.get("endpointSelector") is not None and (allowing or denying or isolates):  # else it is for nodes
        filters = any((to.get("rules") or {}).get("dns") for rule in allowing for to in rule.get("toPorts") or ())
        yield Policy(title, DEFAULT, -math.inf, applies, denials)
        yield Policy(title, DEFAULT, ORDER, applies, grants, isolates=isolates, filters_names=filters)


def _key(key: str) -> str:
    """Remove the source from the key of a label. No pod has the labels of other sources, such as reserved:host."""
    return key.removeprefix("k8s:").removeprefix("any:")


@lru_cache(maxsize=4)
def _labels(end: End) -> Labels:
    derived = Labels({"serviceaccount": end.account} if end.account else {}, ("",))
    labels = end.labels.with_those(Labels({_NAMESPACE: end.namespace}), "").with_those(derived, "io.cilium.k8s.policy.")
    return labels.with_those(end.namespace_labels, _OF_NAMESPACE)


def _matches(rule: Json, flow: Flow, way: Way, namespace: str) -> Maybe:
    """Evaluate a rule. With ports alone, a rule matches every peer; an empty rule matches nothing."""
    side = "to" if way == "egress" else "from"
    peers = [
        _is_peer(key.removeprefix(side), each, flow.peer(way), namespace)
        for key, listed in rule.items()
        if key.startswith(side) and key not in ("toPorts", f"{side}Requires") and listed is not None
        for each in listed or [None]
    ]
    ports = [_has_one_of(flow, each) for each in rule.get("toPorts") or ()]
    if rule.get("icmps") or not (peers or ports):
        return False
    return every((some(peers or [True]), some(ports or [True]), None if rule.get("authentication") else True))


def _is_peer(field: str, peer: Any, end: End, namespace: str) -> Maybe:
    if peer is None:  # the versions of Cilium differ in what an empty list selects
        return None
    if field == "Entities":
        return _ENTITIES[end.kind].get(peer, False) if end.kind in _ENTITIES else peer == "all" or None
    if field == "Endpoints":
        keys = [*map(_key, (*(peer.get("matchLabels") or ()), *(t["key"] for t in peer.get("matchExpressions") or ())))]
        if end.kind != "pod":
            return None if end.kind == "other" or any(key.startswith("reserved:") for key in keys) else False
        is_global = not namespace or any(key == _NAMESPACE or key.startswith(_OF_NAMESPACE) for key in keys)
        return (is_global or namespace == end.namespace) and selects(peer, _labels(end), _key)
    if end.kind == "pod":  # only its identity selects a pod
        return False if field in ("CIDR", "CIDRSet", "FQDNs", "Groups", "Nodes") else None
    block = {"cidr": peer} if field == "CIDR" else peer if field == "CIDRSet" else {}
    return every((None, "cidr" not in block or is_within(end.address, [block["cidr"]], block.get("except") or ())))


def _has_one_of(flow: Flow, to: Json) -> Maybe:
    ports = [has_port(flow, p.get("protocol") or "", p.get("port"), p.get("endPort")) for p in to.get("ports") or ()]
    names = [_is_name(flow.name, each) for each in (to.get("rules") or {}).get("dns") or () if flow.name]
    return every((some(ports or [None]), some(names or [True])))


def _is_name(name: str, rule: Json) -> Maybe:
    """Evaluate a rule of the DNS proxy. An asterisk stands for a part of one label, or alone for every name."""
    pattern = (rule.get("matchPattern") or rule.get("matchName") or "").lower().removesuffix(".")
    if "**" in pattern:
        return None
    return pattern == "*" or bool(re.fullmatch("[^.]*".join(map(re.escape, pattern.split("*"))), name.lower()))
