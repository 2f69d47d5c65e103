"""Find the interface or route whose MTU loses a large packet."""

from __future__ import annotations

import re

from ..._inspect.packets.ip_text import Link, Route
from . import changes
from .interfaces import outer_end
from .trip import Lost, Packet, Trip

__all__ = ["check_mtu", "check_pod_mtu", "check_route_mtu"]

# Bytes by which a packet may exceed the MTU of an interface that receives it: drivers leave room for tags of VLANs.
_SLACK = 32


def _is_limit(mtu: int, packet: Packet) -> bool:
    """Tell whether this MTU is the one that was measured. Past any other, packets get by fragments or a lower MTU."""
    return 0 < packet.length - mtu <= _SLACK


def check_mtu(host: str, packet: Packet, link: Link, *others: Link) -> None:
    """Raise Lost if the packet is too long for the interface. others: the interfaces on the same link."""
    if not _is_limit(link.mtu, packet):
        return
    says = f"the MTU of {link.name} on {host} is {link.mtu}, which loses {packet}"
    usual = max((each.mtu for each in others), default=0)
    # Only the other end shows that the link carries more. An open SSH session keeps its small segments.
    made = [changes.set_link(link, f"mtu {usual}", f"mtu {link.mtu}", mtu=usual)] if usual >= packet.length else []
    raise Lost(
        *(host, "MTU", says, tuple(made)),
        words=("mtu", str(link.mtu)),
        elsewhere=lambda kernel: f"the MTU {kernel.own.links[link.name].mtu}" if link.name in kernel.own.links else "",
        command="raise that MTU, lower that of the pods, or let ICMP's 'fragmentation needed' reach them",
    )


def check_pod_mtu(trip: Trip, host: str, packet: Packet, address: str) -> None:
    """Raise Lost if the packet is too long for the node's end of the veth pair of the pod with this address."""
    pod = trip.world.pod(host, address) if packet.length else None
    if pod and (own := pod.holder(address)) and (outer := outer_end(trip.world.kernels[host], pod.link(own.device))):
        check_mtu(host, packet, outer, pod.link(own.device))


def check_route_mtu(host: str, packet: Packet, route: Route) -> None:
    """Raise Lost if the packet is too long for its route."""
    found = re.search(r" mtu (?:lock )?(\d+)", route.text)
    if found and _is_limit(int(found[1]), packet):
        says = f"the route to {route.to} on {host} has the MTU {found[1]}, which loses {packet}"
        command = f"ip route replace {route.text.replace(found[0], '')}"
        raise Lost(host, "MTU", says, culprit=route.text, words=("mtu", found[1]), command=command)
