"""NetworkPolicy, the cluster-wide policies of Kubernetes, and those of Antrea, which select pods in the same way."""

from __future__ import annotations

import math
from collections.abc import Iterator

from .matching import (
    ADMIN,
    BASELINE,
    DEFAULT,
    UNORDERED,
    Action,
    End,
    Flow,
    Json,
    Maybe,
    Policy,
    Way,
    every,
    has_port,
    is_within,
    only_known,
    selects,
    some,
)

__all__ = ["ORDER", "of_admin", "of_antrea", "of_namespace"]

ORDER = 1000  # the place of a NetworkPolicy among the policies of Calico
_ACTIONS: dict[str, Action] = {"Allow": "allow", "Accept": "allow", "Pass": "pass"}
_PEERS = {"ingress": "from", "egress": "to"}


def of_namespace(title: str, namespace: str, spec: Json, way: Way, *, has_cilium: bool) -> Iterator[Policy]:
    """Translate a NetworkPolicy."""

    def is_peer(peer: Json, end: End) -> Maybe:
        if block := peer.get("ipBlock"):
            # By default, Cilium does not match the addresses of pods and nodes.
            return every((is_within(end.address, [block["cidr"]], block.get("except") or ()), not has_cilium or None))
        return _is_pod(peer, end, namespace)

    def rules(flow: Flow) -> Iterator[tuple[Action, Maybe]]:
        for rule in spec.get(way) or ():
            peers = [is_peer(each, flow.peer(way)) for each in rule.get(_PEERS[way]) or ()]
            yield "allow", every((some(peers or [True]), _has_one_of(flow, rule)))

    if way.title() in (spec.get("policyTypes") or ("Ingress", "Egress" if spec.get("egress") else "")):
        subject = {"podSelector": spec.get("podSelector")}
        yield Policy(title, DEFAULT, ORDER, lambda end: _is_pod(subject, end, namespace), rules, isolates=True)


def of_admin(title: str, spec: Json, way: Way) -> Iterator[Policy]:
    """Translate an AdminNetworkPolicy, a BaselineAdminNetworkPolicy or a ClusterNetworkPolicy."""

    def rules(flow: Flow) -> Iterator[tuple[Action, Maybe]]:
        for rule in spec[way]:
            peers = [_is_admin_peer(each, flow.peer(way)) for each in rule.get(_PEERS[way]) or ()]
            ports = [_has_admin_port(flow, each) for each in rule.get("ports") or rule.get("protocols") or ()]
            yield _ACTIONS.get(rule["action"], "deny"), every((some(peers or [None]), some(ports or [True])))

    if spec.get(way):
        tier = BASELINE if title.startswith("Baseline") or spec.get("tier") == "Baseline" else ADMIN
        yield Policy(title, tier, float(spec.get("priority", 0)), lambda e: _is_admin_peer(spec["subject"], e), rules)


def of_antrea(title: str, namespace: str, spec: Json, way: Way) -> Iterator[Policy]:
    """Translate the rules of Antrea that drop or reject. Its order is not evaluated, so no rule overrules them."""

    def names(peers: list[Json] | None, end: End) -> Maybe:
        return some([_is_antrea_peer(each, end, namespace) for each in peers or ()] or [True])

    def rules(flow: Flow) -> Iterator[tuple[Action, Maybe]]:
        subject = flow.source if way == "egress" else flow.target
        for rule in denying:
            ends = (names(rule.get("appliedTo"), subject), names(rule.get(_PEERS[way]), flow.peer(way)))
            yield "deny", every((*ends, _has_one_of(flow, rule)))

    if denying := [rule for rule in spec.get(way) or () if rule.get("action") not in ("Allow", "Pass")]:
        yield Policy(title, UNORDERED, -math.inf, lambda end: names(spec.get("appliedTo"), end), rules)


def _is_pod(peer: Json, end: End, namespace: str = "") -> Maybe:
    """Evaluate podSelector and namespaceSelector. Without the latter, the pod must be in the policy's namespace."""
    if end.kind != "pod" or (peer.get("namespaceSelector") is None and namespace not in ("", end.namespace)):
        return False
    return every(
        (selects(peer.get("namespaceSelector"), end.namespace_labels), selects(peer.get("podSelector"), end.labels))
    )


def _has_one_of(flow: Flow, rule: Json) -> Maybe:
    ports = rule.get("ports") or ()
    return some([has_port(flow, p.get("protocol") or "TCP", p.get("port"), p.get("endPort")) for p in ports] or [True])


def _is_admin_peer(peer: Json, end: End) -> Maybe:
    if (pods := peer.get("pods")) is not None:
        return every((_is_pod(pods, end), only_known(pods, "namespaceSelector", "podSelector")))
    if (spaces := peer.get("namespaces")) is not None:
        is_plain = only_known(spaces, "matchLabels", "matchExpressions")
        return every((_is_pod({"namespaceSelector": spaces}, end), is_plain))
    if networks := peer.get("networks"):
        return every((is_within(end.address, networks), None if end.kind == "pod" else True))  # plugins differ
    return False if end.kind == "pod" and peer.keys() & {"nodes", "domainNames"} else None


def _has_admin_port(flow: Flow, port: Json) -> Maybe:
    if one := port.get("portNumber") or port.get("portRange"):
        return has_port(flow, one.get("protocol") or "TCP", one.get("port") or one["start"], one.get("end"))
    if name := port.get("namedPort") or port.get("destinationNamedPort"):
        return has_port(flow, "", name)
    for protocol in port.keys() & {"tcp", "udp", "sctp"}:
        to = port[protocol].get("destinationPort") or {}
        span = to.get("range") or {}
        return has_port(flow, protocol, to.get("number") or span.get("start"), span.get("end"))
    return None


def _is_antrea_peer(peer: Json, end: End, namespace: str) -> Maybe:
    if block := peer.get("ipBlock"):
        return is_within(end.address, [block["cidr"]], block.get("except") or ())
    return _is_pod(peer, end, namespace) if peer.keys() <= {"podSelector", "namespaceSelector"} else None
