"""Choose the backend of a packet as IPVS does."""

from __future__ import annotations

from ..._inspect.packets.ipvs_text import Backend
from .services import no_endpoint, no_rules
from .trip import Packet, Trip, Unknown

__all__ = ["DEVICES", "backend_of"]

# The interfaces on which kube-proxy and kube-router keep the addresses of Services.
DEVICES = ("kube-ipvs0", "kube-dummy-if")


def backend_of(trip: Trip, host: str, packet: Packet) -> Backend | None:
    """Return the backend to which IPVS sends the first packet of a connection, or None if IPVS does not take it."""
    world, kernel, key = trip.world, trip.world.kernels[host], (packet.protocol, packet.daddr, packet.dport)
    own, servers = kernel.own.holder(packet.daddr), kernel.virtual_servers
    if packet.turn or own is None or servers is None:
        return None
    if key not in servers:
        is_served = any(key in (each.virtual_servers or ()) for each in world.kernels.values())
        is_due = packet.daddr in world.services and all(each[1] != packet.daddr for each in servers)
        if own.device == DEVICES[0] and (is_served or is_due):
            raise no_rules(host, f"the virtual server of IPVS for the Service {packet.daddr} is missing on {host}")
        return None
    if not servers[key]:
        raise no_endpoint(host, packet.daddr)
    *others, last = servers[key]
    backend = next((each for each in others if trip.choose((host, key, each), None)), last)
    if not backend.is_translated:
        raise Unknown(host, "Service", f"IPVS on {host} passes on {packet} without NAT, which is not evaluated")
    return backend
