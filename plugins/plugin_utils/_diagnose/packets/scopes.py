"""Work out which packets an exception must cover, and compare them with those that a rule is for."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping

from ..._inspect.packets.ip_text import is_within, network_of, version_of
from ..._inspect.packets.netfilter import Match, Rule, match
from .matching import fits, holds
from .trip import Packet, World

__all__ = ["Scope", "conditions", "covers", "may_meet", "needed", "own_scope"]

# The packets whose fields have one of these values.
Scope = Mapping[str, tuple[str, ...]]
_REPLIES = ("established", "related")
_ACK = "16/16"


def needed(world: World, host: str, packet: Packet) -> list[Scope]:
    """Return what must pass a filter that has dropped the packet.

    Test requests only try a sample of the pods' network. So if the node forwards the packet of a pod, this is what
    Kubernetes promises: pods reach pods, Services and the API servers, and nodes reach pods.
    """
    pods, services, nodes = (
        tuple(each for each in group if version_of(each) == version_of(packet.daddr))
        for group in (world.pod_networks, () if packet.oif else world.service_networks, world.nodes)
    )
    usual: list[Scope] = [
        {"saddr": pods, "daddr": (*pods, *services)},
        *({"saddr": pods, "daddr": nodes, "protocol": ("tcp",), "dport": (port,)} for port in world.api_ports),
        {"saddr": nodes, "daddr": pods},
        {"saddr": pods, "daddr": nodes, "state": _REPLIES},
    ]
    usual = [each for each in usual if all(each.values())]
    is_usual = any(all(holds(each, vars(packet)) for each in conditions(scope)) for scope in usual)
    is_forwarded = packet.iif and not world.kernels[host].own.holder(packet.daddr)
    return usual if is_usual and is_forwarded else [own_scope(world, host, packet)]


def own_scope(world: World, host: str, packet: Packet) -> Scope:
    """Return the packets of the same kind. Of a node, that is only one port."""
    scope = {
        name: (address,) if world.nodes.get(address) == host else world.group(address)
        for name, address in (("saddr", packet.saddr), ("daddr", packet.daddr))
    }

    def is_of_node(address: str) -> bool:
        """Tell whether the address is a node's. Service addresses are not, although IPVS puts them on each node."""
        own = world.kernels[host].own.holder(address)
        return own.device != "kube-ipvs0" if own else not (world.is_pod(address) or world.is_service(address))

    is_reply = packet.turn == 1
    is_tracked = is_reply and "established" in packet.state
    if (is_reply and is_of_node(packet.saddr)) or (not is_tracked and is_of_node(packet.daddr)):
        scope["protocol"] = (packet.protocol,)
        scope |= {name: (str(port),) for name, port in (("sport", packet.sport), ("dport", packet.dport)) if port}
    if is_tracked:
        scope["state"] = _REPLIES
    elif "sport" in scope and packet.protocol == "tcp":  # or a client could choose this source port to reach any port
        scope["flags"] = (_ACK,)
    return scope


def conditions(scope: Scope) -> tuple[Match, ...]:
    """Return the scope as the conditions of a rule."""
    return tuple(match(name, *values) for name, values in scope.items())


def covers(scope: Scope, rule: Rule, implied: Collection[str] = ()) -> bool:
    """Tell whether the rule is only for packets of the scope. The rule's chain guarantees the `implied` fields."""

    def is_inside(name: str, value: str) -> bool:
        if name.endswith("addr"):
            return is_within(value, *scope[name])
        return value in scope[name] or (name == "protocol" and bool(fits(name, scope[name][0], value)))

    return all(
        any(all(is_inside(name, value) for value in values) for values in _limits(rule, name))
        for name in scope
        if name not in implied
    )


def may_meet(scope: Scope, rule: Rule) -> bool:
    """Tell whether the rule may be for a packet of the scope."""

    def overlaps(name: str, own: str, value: str) -> bool:
        if name.endswith("addr"):
            return not network_of(value) or is_within(own, value) or is_within(value, own)
        return fits(name, int(own) if name.endswith("port") else own, value) is not False

    return all(
        any(overlaps(name, own, value) for own in scope[name] for value in values)
        for name in scope.keys() - {"state", "flags"}
        for values in _limits(rule, name)
    )


def _limits(rule: Rule, name: str) -> Iterator[list[str]]:
    """Yield the values of each condition that limits a field. A named set limits nothing, because it may grow."""
    for each in () if re.search("@|--match-set", rule.text) else rule.steps:
        if isinstance(each, Match) and each.fields == (name,) and not each.is_negated:
            yield [row[0] for row in each.rows]
