"""Say why a node has not translated the address of a Service. kube-proxy may use iptables or nftables."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from ..._inspect.packets.netfilter import Match
from ..._inspect.packets.packets import Kernel
from .owners import PROXY, restart
from .trip import NO_RULES, Lost, Packet, Unknown, World

__all__ = ["Entry", "entries", "no_endpoint", "no_rules", "untranslated"]

_TABLE = "kube-proxy"
_CHAINS = ("services", "service-endpoints-check")


class Entry(NamedTuple):
    """A rule of kube-proxy, or an element of its maps, for one port of a Service."""

    text: str
    port: str
    has_endpoints: bool


def entries(kernel: Kernel, address: str) -> list[Entry]:
    """Return what kube-proxy has written for the address of a Service."""
    return [*_in_iptables(kernel, address), *_in_nftables(kernel, address)]


def _in_iptables(kernel: Kernel, address: str) -> Iterator[Entry]:
    rules = (rule for chain in kernel.chains if chain.name == "KUBE-SERVICES" for rule in chain.rules)
    for rule in (each for each in rules if f"-d {address}/" in each.text):
        ports = (each.rows[0][0] for each in rule.steps if isinstance(each, Match) and each.fields == ("dport",))
        yield Entry(rule.text, next(ports, ""), "has no endpoints" not in rule.text)


def _in_nftables(kernel: Kernel, address: str) -> Iterator[Entry]:
    for chain in (each for each in kernel.chains if each.table == _TABLE and each.name in _CHAINS):
        conditions = (each for rule in chain.rules for each in rule.steps if isinstance(each, Match))
        rows = (row for each in conditions if each.fields == ("daddr", "protocol", "dport") for row in each.rows)
        for row in (each for each in rows if each[0] == address):
            yield Entry(f"{' . '.join(row)} in the nftables table {_TABLE}", row[2], chain.name == _CHAINS[0])


def untranslated(world: World, host: str, packet: Packet) -> Lost | Unknown:
    """Return the end of a packet that has passed the node's NAT rules with the address of a Service."""
    kernel, address, port = world.kernels[host], packet.daddr, str(packet.dport)
    own = entries(kernel, address)
    if any(not each.has_endpoints for each in own):
        return no_endpoint(host, address)
    is_served = any(each.port == port for other in world.kernels.values() for each in entries(other, address))
    names = {each.table if each.table == _TABLE else each.name for each in kernel.chains}
    # In iptables mode, a kube-proxy that has only written its canary has not read the Services yet.
    has_proxy = names & {"KUBE-FORWARD", _TABLE} or (PROXY in kernel.agents and "KUBE-PROXY-CANARY" not in names)
    if kernel.gaps or not (is_served or (has_proxy and not own and address in world.services)):
        says = "; ".join((f"no rule that was read on {host} translates {packet}", *kernel.gaps))
        return Unknown(host, "Service", says)
    lost = no_rules(host, f"the NAT rules of kube-proxy for the Service {address} are missing on {host}")
    return replace(lost, elsewhere=lambda other: "".join(each.text for each in entries(other, address)[:1]))


def no_endpoint(host: str, address: str) -> Lost:
    """Return the loss at a Service without a ready pod. That is no finding about the node."""
    return Lost(host, "Service", f"kube-proxy on {host} knows no endpoint of the Service {address}", code="")


def no_rules(host: str, says: str) -> Lost:
    """Return the loss that a new pod of kube-proxy repairs."""
    return Lost(host, "Service", says, owner=PROXY, command=restart(PROXY), code=NO_RULES)
