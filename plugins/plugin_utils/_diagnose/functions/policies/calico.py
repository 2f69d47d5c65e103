"""NetworkPolicy and GlobalNetworkPolicy of Calico."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from functools import lru_cache

from .calico_selector import holds
from .matching import (
    CLOSED,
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
    negated,
    only_known,
    some,
)

__all__ = ["of_calico"]

_OWN = "projectcalico.org/"
_ACTIONS: dict[str, Action] = {"allow": "allow", "pass": "pass"}
_PROTOCOLS = {"6": "tcp", "17": "udp"}
_SELECTORS = ("selector", "notSelector", "namespaceSelector", "serviceAccounts")


def of_calico(title: str, namespace: str, spec: Json, way: Way, sets: Sequence[Json] | None) -> Iterator[Policy]:
    """Translate a policy. `sets` has the network sets, or is None if they are unknown."""
    # Calico's API fills in the types. A policy that was written past that API may apply in both directions.
    is_usual = bool(spec.get(way)) or (way == "ingress" and not spec.get("egress"))
    governs = way.title() in spec["types"] if spec.get("types") else is_usual or None

    def applies(end: End) -> Maybe:
        return namespace in ("", end.namespace) and every(
            (
                governs,
                holds(spec.get("selector"), _labels(end)),
                holds(spec.get("namespaceSelector"), _of_namespace(end)),
                holds(spec.get("serviceAccountSelector"), _of_account(end)),
            )
        )

    def rules(flow: Flow) -> Iterator[tuple[Action, Maybe]]:
        for rule in spec.get(way) or ():
            if (action := rule["action"].lower()) != "log":
                yield _ACTIONS.get(action, "deny"), _matches(rule, flow, namespace, sets)

    if governs is not False and not spec.get("doNotTrack") and not spec.get("preDNAT"):  # those are only for hosts
        order = math.inf if spec.get("order") is None else float(spec["order"])
        yield Policy(title, str(spec.get("tier") or DEFAULT), order, applies, rules, isolates=True)


@lru_cache(maxsize=4)
def _labels(end: End) -> Labels:
    own = {"namespace": end.namespace, "orchestrator": "k8s"} | ({"serviceaccount": end.account} if end.account else {})
    labels = end.labels.with_those(Labels(own, ("serviceaccount",)), _OWN)
    return labels.with_those(_of_namespace(end), "pcns.").with_those(_of_account(end), "pcsa.")


@lru_cache(maxsize=4)
def _of_namespace(end: End) -> Labels:
    return end.namespace_labels.with_those(Labels({"name": end.namespace}), _OWN)


@lru_cache(maxsize=4)
def _of_account(end: End) -> Labels:
    return end.account_labels.with_those(Labels({"name": end.account} if end.account else {}), _OWN)


def _matches(rule: Json, flow: Flow, namespace: str, sets: Sequence[Json] | None) -> Maybe:
    def is_protocol(key: str) -> bool:
        return _PROTOCOLS.get(str(rule[key]), str(rule[key]).lower()) == flow.protocol

    source, target = rule.get("source") or {}, rule.get("destination") or {}
    return every(
        (
            only_known(rule, "action", "metadata", "protocol", "notProtocol", "ipVersion", "source", "destination"),
            not rule.get("protocol") or is_protocol("protocol"),
            not rule.get("notProtocol") or not is_protocol("notProtocol"),
            rule.get("ipVersion") in (None, 6 if ":" in flow.source.address else 4),
            only_known(source, *_SELECTORS, "nets", "notNets"),
            only_known(target, *_SELECTORS, "nets", "notNets", "ports", "notPorts", "services"),
            _is_end(source, flow.source, namespace, sets),
            _is_end(target, flow.target, namespace, sets),
            not target.get("ports") or _has_one_of(flow, target["ports"]),
            negated(_has_one_of(flow, target.get("notPorts") or ())),
            not target.get("services") or _is_service(target["services"], flow, namespace),
        )
    )


def _has_one_of(flow: Flow, ports: Sequence[int | str]) -> Maybe:
    return some(has_port(flow, "", *str(each).split(":")) for each in ports)


def _is_service(service: Json, flow: Flow, namespace: str) -> Maybe:
    """Tell whether the packet goes to an endpoint of the Service. Other Services may share the endpoints of DNS."""
    name = f"{service.get('namespace') or namespace}/{service['name']}"
    if flow.target.kind == "apiserver":
        return name == "default/kubernetes"
    if flow.port == CLOSED or not name.startswith("kube-system/"):
        return False
    return True if flow.target.kind == "pod" and name == "kube-system/kube-dns" else None


def _is_end(entity: Json, end: End, namespace: str, sets: Sequence[Json] | None) -> Maybe:
    """Evaluate the source or the destination of a rule, except for its ports."""
    nets = every(
        (
            not entity.get("nets") or is_within(end.address, entity["nets"]),
            negated(is_within(end.address, entity.get("notNets") or ())),
        )
    )
    if not any(entity.get(key) for key in _SELECTORS):
        return nets
    if end.kind != "pod":  # the address may be that of a host endpoint, and these are not read
        is_of_pods = entity.get("serviceAccounts") or entity.get("namespaceSelector", "global()") != "global()"
        is_local = namespace and not entity.get("namespaceSelector")
        return every((nets, _in_set(entity, end, sets) if is_of_pods or is_local else None))
    accounts = entity.get("serviceAccounts") or {}
    is_selected = every(
        (
            bool(entity.get("namespaceSelector")) or namespace in ("", end.namespace),
            holds(entity.get("namespaceSelector"), _of_namespace(end)),
            holds(entity.get("selector"), _labels(end)),
            holds(accounts.get("selector"), _of_account(end)),
            not accounts.get("names") or (end.account in accounts["names"] if end.account else None),
        )
    )
    is_excepted = bool(entity.get("notSelector")) and some(
        (holds(entity["notSelector"], _labels(end)), _in_set({"selector": entity["notSelector"]}, end, sets))
    )
    return every((nets, some((is_selected, _in_set(entity, end, sets))), negated(is_excepted)))


def _in_set(entity: Json, end: End, sets: Sequence[Json] | None) -> Maybe:
    """Return None if the selector may match a network set that has this address, else False."""
    if entity.get("serviceAccounts"):
        return False
    if sets is None:
        return None
    for each in sets:
        labels = Labels(each["metadata"].get("labels") or {}, (_OWN, "pcns."))
        is_named = holds(entity.get("selector"), labels) is not False
        if is_named and is_within(end.address, (each.get("spec") or {}).get("nets") or ()) is not False:
            return None
    return False
