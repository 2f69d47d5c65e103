"""Check what carries a packet: interfaces, their queues, neighbours and sysctls, and a pod's link to its node."""

from __future__ import annotations

import re
from dataclasses import replace

from ..._inspect.packets.ip_text import Address, Link, Space, is_within, version_of, word_after
from ..._inspect.packets.packets import Kernel
from . import changes
from .routing import best_route, look_up
from .trip import LOST, Lost, Packet, Trip, Unknown

__all__ = [
    "attachment",
    "check_forwarding",
    "check_link",
    "check_neighbour",
    "check_source",
    "outer_end",
    "wrong_sysctl",
]

_NEW_POD = "delete the pod, so that its successor gets a new network: kubectl get pods -A -o wide"
_DISCARDS = re.compile(r"qdisc (netem .* (loss|corrupt) ([2-9]\d|100)\b|blackhole |\w+ .* limit 0[pb]?\b)")


def wrong_sysctl(trip: Trip, host: str, path: str, new: str, effect: str, code: str = LOST) -> Lost:
    """Blame a sysctl."""
    old, name = trip.world.kernels[host].sysctls.get(path), path.replace("/", ".")
    return Lost(
        *(host, "sysctl", f"{name} is {old or 'missing'} on {host}, so {effect}"),
        changes=(changes.set_sysctl(path, new, old),) if old else (),
        words=(name, old or "0"),
        elsewhere=lambda kernel: f"{name} = {kernel.sysctls[path]}" if path in kernel.sysctls else "",
        code=code,
    )


def check_link(trip: Trip, host: str, name: str, is_sending: bool = False) -> Link:
    """Return an interface of the node. Raise Lost if no packet passes it."""
    kernel = trip.world.kernels[host]
    link = kernel.own.link(name)
    if "UP" not in link.flags:
        change = changes.set_link(link, "up", "down", flags=link.flags | {"UP"})
        raise Lost(host, "interface", f"the interface {name} of {host} is down", (change,), words=(name, "down"))
    if "NO-CARRIER" in link.flags and not link.kind:
        raise Lost(host, "interface", f"the interface {name} of {host} has no carrier", command="check its cable")
    if "NOARP" in link.flags and link.kind in ("", "bridge", "veth") and link.mac and not link.master:
        change = changes.set_link(link, "arp on", "arp off", flags=link.flags - {"NOARP"})
        raise Lost(host, "interface", f"ARP is off on the interface {name} of {host}", (change,), words=(name, "arp"))
    trip.note(host, "interface", f"{name} is up")
    for line in (each for each in kernel.qdiscs if word_after(each, "dev") == name):
        if is_sending and _DISCARDS.match(line) and " root " in line:
            says = f"the queue of the interface {name} on {host} discards packets"
            raise Lost(host, "queue", says, (changes.delete_qdisc(line),), line, ("qdisc", name))
        if line.split()[1] in ("clsact", "ingress", "netem", "tbf"):
            trip.note(host, "queue", f"this is not evaluated: {line}", "unread")
    if " xdp" in link.text:
        trip.note(host, "eBPF", f"an XDP program on {name} is not evaluated", "unread")
    return link


def check_neighbour(trip: Trip, host: str, device: str, address: str, other: Space) -> None:
    """Raise Lost if the node has a fixed MAC address for a neighbour that has another."""
    line = trip.world.kernels[host].own.neighbours.get((device, address), "")
    if "PERMANENT" in line and word_after(line, "lladdr") not in (each.mac for each in other.links.values()):
        says = f"{host} has a permanent neighbour entry with a wrong MAC address for {address}"
        raise Lost(host, "neighbour", says, (changes.delete_neighbour(line),), line, ("neigh", address))


def check_forwarding(trip: Trip, host: str, packet: Packet) -> None:
    """Raise Lost if the node does not forward packets from their interface."""
    sysctls, effect = trip.world.kernels[host].sysctls, f"{packet} are not forwarded"
    if version_of(packet.daddr) == 6:
        if sysctls.get(path := "net/ipv6/conf/all/forwarding") == "0":
            # A node that forwards ignores router advertisements, and may lose its default route.
            raise replace(wrong_sysctl(trip, host, path, "1", effect, "host.ipv6_forward_off"), changes=())
    elif sysctls.get(path := f"net/ipv4/conf/{packet.iif}/forwarding") == "0":
        if sysctls.get("net/ipv4/ip_forward") == "0":
            raise wrong_sysctl(trip, host, "net/ipv4/ip_forward", "1", effect, "host.ip_forward_off")
        raise wrong_sysctl(trip, host, path, "1", effect)


def check_source(trip: Trip, host: str, packet: Packet) -> Lost | None:
    """Raise Lost if the node answers no ARP on the packet's interface. Return what rp_filter would lose, or None."""
    sysctls = trip.world.kernels[host].sysctls
    if version_of(packet.daddr) == 6:
        return None
    every, own = "net/ipv4/conf/all", f"net/ipv4/conf/{packet.iif}"
    for path in (f"{every}/arp_ignore", f"{own}/arp_ignore"):
        if sysctls.get(path) == "8":
            raise wrong_sysctl(trip, host, path, "0", f"nobody on {packet.iif} learns the node's MAC address")
    if max(sysctls.get(f"{each}/rp_filter", "0") for each in (every, own)) != "1":
        return None
    back = look_up(trip, host, Packet(packet.protocol, *packet.ends[2:], *packet.ends[:2], iif=packet.oif))[1]
    if back is None or back.device == packet.iif or "nexthop" in back.text:
        return None
    says = f"strict rp_filter on {host} drops {packet}: they arrive on {packet.iif}, but the way back is {back.text}"
    lost = wrong_sysctl(trip, host, f"{own}/rp_filter", "2", "")
    # Loose mode would let in more than the cluster's packets.
    return replace(lost, says=says, changes=(), command=f"sysctl -w {own}/rp_filter=2")


def attachment(trip: Trip, host: str, address: str, other: str) -> str:
    """Return the interface through which the node reaches its pod. Raise Lost if the pod cannot talk to `other`."""
    kernel, pod = trip.world.kernels[host], trip.world.pod(host, address)
    own = pod.holder(address) if pod else None
    if pod is None or own is None:
        raise Unknown(host, "pod", f"no network namespace that was read on {host} has the address {address}")
    route, inner = best_route(pod, other), pod.link(own.device)
    if "UP" not in inner.flags or route is None or route.kind != "unicast":
        lacks = f"has no route to {other}" if "UP" in inner.flags else "has an interface that is down"
        raise Lost(host, "pod", f"the pod with the address {address} on {host} {lacks}", command=_NEW_POD)
    outer = outer_end(kernel, inner)
    if outer is None or route.device != own.device:
        raise Unknown(host, "pod", f"the pod with the address {address} is not connected to {host} by a veth pair")
    check_link(trip, host, outer.name, is_sending=True)
    if outer.mtu < inner.mtu:
        says = f"the MTU of {outer.name} on {host} is {outer.mtu}, but its pod sends packets of {inner.mtu} bytes"
        change = changes.set_link(outer, f"mtu {inner.mtu}", f"mtu {outer.mtu}", mtu=inner.mtu)
        trip.narrow = Lost(host, "MTU", says, (change,), words=("mtu", str(outer.mtu)))
    near = best_route(pod, address)
    if not outer.master and (near is None or near.via or near.to == address or not kernel.bridge):
        return outer.name  # routed, as by Calico or the plugin ptp
    if not outer.master:
        raise _detached(kernel, host, outer, own)
    if (gateway := kernel.own.holder(route.via)) and gateway.device == kernel.bridge != outer.master:
        change = changes.set_link(outer, f"master {kernel.bridge}", f"master {outer.master}", master=kernel.bridge)
        says = f"the interface {outer.name} of the pod at {address} on {host} is in the wrong bridge {outer.master}"
        raise Lost(host, "interface", says, (change,))
    bridge = check_link(trip, host, outer.master)
    if bridge.kind != "bridge":
        raise Unknown(host, "interface", f"{bridge.name} on {host} is no bridge of the kernel, and is not evaluated")
    if route.via and not kernel.own.holder(route.via):
        ports = (each for each in kernel.own.links.values() if each.master == bridge.name)
        if any(each.kind != "veth" for each in ports):
            raise Unknown(host, "route", f"the gateway {route.via} of the pods on {host} is another machine")
        change = changes.add_address(Address(bridge.name, own.text.replace(address, route.via)))
        says = f"the bridge {bridge.name} of {host} lacks the address {route.via}, the gateway of its pods"
        raise Lost(host, "address", says, (change,), words=("addr", bridge.name))
    return bridge.name


def outer_end(kernel: Kernel, inner: Link) -> Link | None:
    """Return the node's end of a pod's veth pair, or None."""
    pairs = (each for each in kernel.own.links.values() if each.kind == "veth")
    return next((each for each in pairs if (each.index, each.peer) == (inner.peer, inner.index)), None)


def _detached(kernel: Kernel, host: str, outer: Link, own: Address) -> Lost:
    """Blame the missing bridge, or the missing port. The change attaches all pods of the subnet."""
    name = kernel.bridge
    if name not in kernel.own.links:
        return Lost(host, "interface", f"the bridge {name} of the pods on {host} is gone", (changes.add_bridge(name),))
    inner = (pod.link(each.device) for pod in kernel.pods for each in pod.addresses if is_within(each.text, own.text))
    loose = [end for each in inner if (end := outer_end(kernel, each)) and not end.master]
    made = []
    for end in loose:
        made.append(changes.set_link(end, f"master {name}", "nomaster", master=name))
        # Without this, a pod does not reach itself through a Service.
        hairpin = changes.set_link(end, "type bridge_slave hairpin on", "type bridge_slave hairpin off", master=name)
        made += [replace(hairpin, was="")] if "PROMISC" not in kernel.own.link(name).flags else []
    says = f"the interface {outer.name} of the pod at {own.address} is detached from the bridge {name} of {host}"
    return Lost(host, "interface", says, tuple(made))
