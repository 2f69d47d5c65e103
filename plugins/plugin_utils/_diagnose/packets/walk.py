"""Walk the first packets of a connection through the nodes, there and back."""

from __future__ import annotations

import math
import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace

from ..._inspect.network.traces import Connection
from ..._inspect.packets.ip_text import Address, Link, Route, is_within, version_of, word_after
from ..._inspect.packets.ipvs_text import Backend
from ..._inspect.packets.packets import Kernel
from ..network.hops import Hop
from . import changes
from .calico import Session, session_behind
from .filtering import Passage
from .interfaces import attachment, check_forwarding, check_link, check_neighbour, check_source, wrong_sysctl
from .ipvs import DEVICES, backend_of
from .node_ports import for_all_clients
from .owners import PLUGIN, restart
from .routing import TUNNELS, best_route, is_local, route_of, source_for
from .sizes import check_mtu, check_pod_mtu, check_route_mtu
from .trip import Fork, Lost, Packet, Place, Trip, Unknown, World, as_typed

__all__ = ["Outcome", "overlays", "walk"]

_WALKS = 200  # for all forks of one connection
_EBPF = ("cilium_host", "bpfin.cali")
_OVERLAY = re.compile(r"flannel|vxlan.*\.calico|cilium_|genev_sys|vxlan_sys|vxlan-6784")
_OF_SOURCE = re.compile(r"-m rpfilter|fib saddr .*oif")
# The node at which a packet has arrived, and that packet.
_Arrival = tuple[str, Packet]


@dataclass(frozen=True)
class Outcome:
    """The hops that a connection passes, and what loses it, if anything."""

    hops: tuple[Hop, ...]
    lost: Lost | None = None
    # See Trip.
    unlearnt: tuple[str, str] | None = None

    @property
    def is_open(self) -> bool:
        """Tell whether the connection is known to pass."""
        return self.lost is None and all(each.state == "passes" for each in self.hops)


def walk(world: World, connection: Connection) -> Outcome:
    """Follow a connection.

    Each backend of a Service is tried. A rule that cannot be evaluated is tried both ways, which must end alike.
    """
    outcome = _followed(_converse, world, connection)
    if outcome.lost and connection.server == "node_port":
        return replace(outcome, lost=for_all_clients(world, outcome.lost, connection.port))
    if not outcome.lost and not outcome.is_open and connection.server == "pod":
        outcome = replace(outcome, lost=_followed(_try_overlays, world, connection).lost)
    session = session_behind(world, outcome.lost, outcome.unlearnt)
    return _without(session, world, outcome) if session else outcome


def _followed(send: Callable[[Trip, Connection], None], world: World, connection: Connection) -> Outcome:
    return _explore(send, world, connection, {}, iter(range(_WALKS, 0, -1)))


def _without(session: Session, world: World, outcome: Outcome) -> Outcome:
    """Blame what loses the session's connections, if all are lost. Otherwise tell the operator about the session."""
    losses = [_followed(_converse, world, each).lost for each in session.connections]
    if losses and all(losses) and (first := losses[0]):
        return replace(outcome, lost=replace(first, says=f"{first.says}, so {session.effect}"))
    if outcome.lost:
        return replace(outcome, lost=replace(outcome.lost, command=session.command, learns_on=session.port))
    doubt = Hop("BGP", session.host, "unread", f"{session.effect}; {session.command}")
    return replace(outcome, hops=(*outcome.hops, doubt))


def overlays(kernel: Kernel) -> dict[str, int]:
    """Map the VXLAN and Geneve interfaces of network plugins to their UDP ports."""
    links = (each for each in kernel.own.links.values() if each.kind in ("vxlan", "geneve"))
    return {each.name: _port(each) for each in links if _OVERLAY.match(each.name)}


def _port(link: Link) -> int:
    return int(word_after(link.text, "dstport") or (8472 if link.kind == "vxlan" else 6081))


def _explore(
    send: Callable[[Trip, Connection], None],
    world: World,
    connection: Connection,
    choices: Mapping[object, bool],
    budget: Iterator[int],
) -> Outcome:
    trip = Trip(world, choices)
    try:
        if not next(budget, 0):
            raise Unknown(connection.host, "filter", "the packets can take too many ways to try all")
        send(trip, connection)
    except Lost as lost:
        passed = tuple(hop for key, hop in trip.hops.items() if key != (lost.host, lost.kind))
        return Outcome(passed, lost, trip.unlearnt)
    except Unknown as unknown:
        trip.note(unknown.host, unknown.kind, unknown.says, "unread")
    except Fork as fork:
        ways = [_explore(send, world, connection, {**choices, fork.key: way}, budget) for way in (True, False)]
        if fork.doubt is None:
            return min(ways, key=lambda each: (each.lost is None, each.is_open))
        if len({each.lost and (each.lost.host, each.lost.culprit or each.lost.says) for each in ways}) == 1:
            return min(reversed(ways), key=lambda each: each.is_open)
        if farther := _lost_farther(ways, fork.doubt.place):
            return replace(
                farther, hops=(*farther.hops, Hop(fork.doubt.kind, fork.doubt.host, "unread", fork.doubt.says))
            )
        trip.note(fork.doubt.host, fork.doubt.kind, fork.doubt.says, "unread")
    return Outcome(tuple(trip.hops.values()), None, trip.unlearnt)


def _lost_farther(ways: list[Outcome], doubt: Place | None) -> Outcome | None:
    """Return the way that gets farther, if both lose the packets and the other one ends in the doubtful rule's chain.

    That rule only decides whether the packets get so far. What loses them there is a fault in any case.
    """

    def end(way: Outcome) -> float:
        place = way.lost and way.lost.place
        return place[2] if place and doubt and place[:2] == doubt[:2] and place[2] >= doubt[2] else math.inf

    near, far = sorted(ways, key=end)
    return far if far.lost and end(near) < math.inf else None


def _kernel(trip: Trip, host: str) -> Kernel:
    if host not in trip.world.kernels:
        raise Unknown(host, "network", f"the routes and rules of {host} were not read")
    return trip.world.kernels[host]


def _converse(trip: Trip, connection: Connection) -> None:
    """Send the first packet, the reply, and for TCP the client's next packet."""
    host, world = connection.host, trip.world
    kernel = _kernel(trip, host)
    is_virtual = connection.client == "pod" or world.is_pod(connection.address) or world.is_service(connection.address)
    if is_virtual and any(name in kernel.own.links for name in _EBPF):
        raise Unknown(host, "eBPF", f"eBPF programs carry the packets of pods on {host}, and are not evaluated")
    first = Packet(connection.protocol, connection.source, 0, connection.address, connection.port)
    first.saddr = first.saddr or _source(trip, host, first)
    trip.node_port = (first.daddr, first.dport) if connection.server == "node_port" else None
    if connection.client == "balancer" and connection.source:
        way_back = best_route(kernel.own, connection.source)
        if way_back is None or not way_back.device:
            raise Unknown(host, "network", f"it is unknown how packets from {connection.source} arrive at {host}")
        _receive(trip, host, replace(first, iif=way_back.device))
        return  # the reply leaves for a machine that was not read
    server, got = _send(trip, host, replace(first, length=connection.size))
    if connection.size:  # the small packets have passed both ways
        return
    __, reply = _send(trip, server, Packet(got.protocol, *got.ends[2:], *got.ends[:2], turn=1))
    if reply.ends[:2] != first.ends[2:]:
        path = _bridge_switch(first)
        if server != host or kernel.sysctls.get(path) == "1":
            raise Unknown(host, "NAT", f"the reply comes from {reply.saddr} instead of {first.daddr}")
        effect = "the reply of a pod on the same bridge does not get the address of its Service back"
        raise wrong_sysctl(trip, host, path, "1", effect, "host.bridge_unfiltered")
    if first.protocol == "tcp" and not trip.is_balanced:
        _send(trip, host, replace(first, turn=2))
    if trip.narrow and re.search("TLS|SSL|handshake", connection.error):  # the small packets have passed
        raise trip.narrow
    if trip.narrow:
        trip.note(trip.narrow.host, "MTU", f"large packets may be lost: {trip.narrow.says}", "unread")


def _try_overlays(trip: Trip, connection: Connection) -> None:
    """Send a tunnel's packet each way. The nodes' firewalls see it even if eBPF has made it."""
    host, other = connection.host, connection.to_host
    for sender, receiver in ((host, other), (other, host)) if other not in ("", host) else ():
        addresses = [each for each, name in trip.world.nodes.items() if name == receiver and version_of(each) == 4]
        for name in overlays(_kernel(trip, sender)) if len(addresses) == 1 else ():
            space = trip.world.kernels[sender].own
            route = best_route(space, connection.address if sender == host else connection.source)
            if route and route.device in (name, "cilium_host"):
                _wrapped(trip, sender, space.link(name), addresses[0])


def _bridge_switch(packet: Packet) -> str:
    return f"net/bridge/bridge-nf-call-ip{'6' if version_of(packet.daddr) == 6 else ''}tables"


def _source(trip: Trip, host: str, packet: Packet) -> str:
    """Return the address that a process of the node sends from."""
    kernel = trip.world.kernels[host]
    if is_local(kernel, packet.daddr):
        return packet.daddr
    route = _route(trip, host, replace(packet, saddr="::" if ":" in packet.daddr else "0.0.0.0"))
    return word_after(route.text, "src") or source_for(kernel, route.device, route.via or packet.daddr)


def _route(trip: Trip, host: str, packet: Packet) -> Route:
    """Return the route. An interface that is down has lost its routes, so that interface is blamed first."""
    kernel, address = trip.world.kernels[host], packet.daddr
    if trip.world.pod(host, address):
        return route_of(trip, host, packet, attachment(trip, host, address, packet.saddr))
    if trip.world.is_pod(address) and trip.world.home(address) in ("", host):
        raise Unknown(host, "pod", f"no pod that was read has the address {address}")
    try:
        return route_of(trip, host, packet)
    except Lost:
        near = [each.device for each in kernel.own.addresses if is_within(address, each.text)]
        for name in overlays(kernel) if trip.world.is_pod(address) else near:
            check_link(trip, host, name)
        raise


def _route_back(trip: Trip, host: str, packet: Packet) -> None:
    """Raise Lost if the route to the packet's source is wrong. A reverse path filter only follows that route."""
    _route(trip, host, Packet(packet.protocol, *packet.ends[2:], *packet.ends[:2], turn=1, iif=packet.oif))


def _send(trip: Trip, host: str, packet: Packet) -> _Arrival:
    """Send a packet from a pod or a process of the node."""
    kernel = trip.world.kernels[host]
    if (trip.world.pod(host, packet.saddr) and trip.world.is_pod(packet.saddr)) or not is_local(kernel, packet.saddr):
        packet.iif = attachment(trip, host, packet.saddr, packet.daddr)
        check_pod_mtu(trip, host, packet, packet.saddr)
        return _receive(trip, host, packet)
    passage = Passage(trip, host, packet)
    packet.oif = "lo" if is_local(kernel, packet.daddr) else _route(trip, host, packet).device
    passage.hook("output")
    passage.require_backend()
    if backend := backend_of(trip, host, packet):
        return _balance(trip, host, packet, passage, backend)
    return _emit(trip, host, packet, passage)


def _balance(trip: Trip, host: str, packet: Packet, passage: Passage, backend: Backend) -> _Arrival:
    """Send a packet to the backend that IPVS has chosen. IPVS does not forward: it sends as a process does."""
    trip.note(host, "NAT", f"IPVS translates {packet.daddr} to port {backend.port} of {backend.address}")
    trip.is_balanced, packet.daddr, packet.dport, packet.iif = True, backend.address, backend.port, ""
    packet.oif = "lo" if is_local(trip.world.kernels[host], packet.daddr) else _route(trip, host, packet).device
    passage.filters("output")
    return _emit(trip, host, packet, passage)


def _emit(trip: Trip, host: str, packet: Packet, passage: Passage) -> _Arrival:
    """Route a packet that has passed the hook output."""
    if is_local(trip.world.kernels[host], packet.daddr):
        packet.oif = check_link(trip, host, "lo").name
        passage.hook("postrouting")
        packet.iif, packet.oif = "lo", ""
        return _deliver(trip, host, packet, passage)
    route = _route(trip, host, packet)
    packet.oif = route.device
    return _leave(trip, host, packet, passage, route)


def _receive(trip: Trip, host: str, packet: Packet) -> _Arrival:
    """Take a packet from an interface, and deliver, bridge or forward it."""
    world, kernel = trip.world, trip.world.kernels[host]
    is_bridge = check_link(trip, host, packet.iif).kind == "bridge"

    def is_bridged() -> bool:
        pod = world.pod(host, packet.daddr)
        return is_bridge and pod is not None and attachment(trip, host, packet.daddr, packet.saddr) == packet.iif

    is_filtered = kernel.sysctls.get(_bridge_switch(packet)) == "1"
    if not is_filtered and is_bridged():
        return host, packet
    passage, asked = Passage(trip, host, packet), packet.daddr
    try:
        passage.hook("prerouting")
    except Lost as lost:
        if _OF_SOURCE.search(lost.culprit):
            _route_back(trip, host, packet)
        raise
    passage.require_backend()
    if is_filtered and is_bridged():
        packet.oif = packet.iif
        if asked != packet.daddr:  # the pod has sent the packet to its gateway
            check_forwarding(trip, host, packet)
            check_link(trip, host, _route(trip, host, packet).device, is_sending=True)
        passage.hook("forward")
        passage.hook("postrouting")
        return host, packet
    route = None
    if not is_local(kernel, packet.daddr):
        check_forwarding(trip, host, packet)
        route = _route(trip, host, packet)
        packet.oif = route.device
    if martian := check_source(trip, host, packet):
        _route_back(trip, host, packet)
        raise martian
    if route is None:
        return _deliver(trip, host, packet, passage)
    passage.hook("forward")
    return _leave(trip, host, packet, passage, route)


def _deliver(trip: Trip, host: str, packet: Packet, passage: Passage) -> _Arrival:
    """Give a packet to a process of the node."""
    world = trip.world
    own, home = world.kernels[host].own.holder(packet.daddr), world.home(packet.daddr)
    if own and world.is_pod(packet.daddr) and home in world.kernels and world.pod(home, packet.daddr):
        says = f"the interface {own.device} of {host} has the address {packet.daddr} of a pod on {home}"
        raise Lost(host, "address", says, (changes.delete_address(own),), words=("addr", own.text))
    if not trip.is_balanced and (backend := backend_of(trip, host, packet)):
        passage.filters("input")
        return _balance(trip, host, packet, passage, backend)
    passage.hook("input")
    if own and own.device in DEVICES and not trip.is_balanced:
        raise Unknown(host, "Service", f"IPVS on {host} chooses the backend of {packet.daddr}, and is not evaluated")
    if own and packet.daddr in world.endpoints:
        raise _held_twice(host, own)
    return host, packet


def _held_twice(host: str, own: Address) -> Lost:
    """Blame a node's own copy of the API's address. On an interface other than lo, a daemon may manage that address."""
    says = f"{host} itself has the API's address {own.address} on {own.device}, so its connections never leave the node"
    lost = Lost(host, "address", says, (changes.delete_address(own),), words=("addr", own.text))
    if own.device == "lo":
        return lost
    return replace(lost, changes=(), command=f"unless keepalived or kube-vip manages it: {as_typed(lost.changes)}")


def _leave(trip: Trip, host: str, packet: Packet, passage: Passage, route: Route) -> _Arrival:
    """Send a routed packet to a pod of the node, through a tunnel, or to the next machine."""
    world = trip.world
    trip.note(host, "route", f"packets to {packet.daddr} follow the route {route.text}")
    passage.hook("postrouting")
    link = check_link(trip, host, route.device, is_sending=True)
    if pod := world.pod(host, packet.daddr):
        check_neighbour(trip, host, link.name, packet.daddr, pod)
        check_pod_mtu(trip, host, packet, packet.daddr)
        check_mtu(host, packet, link, *(pod.link(own.device) for own in pod.addresses if own.address == packet.daddr))
        return host, packet
    home, near = world.home(packet.daddr), route.via or packet.daddr
    if home in ("", host) or trip.crossings > 20:
        raise Unknown(host, "network", f"the packets leave {host} for {packet.daddr}, which no node that was read has")
    trip.crossings += 1
    far = _kernel(trip, home).own
    if link.kind in TUNNELS:
        device = _tunnel(trip, host, home, link, near, packet.length)
    elif entry := far.holder(near):
        check_neighbour(trip, host, link.name, near, far)
        device = entry.device
    else:
        trip.note(host, "router", f"the packets pass {near}, which is not inspected", "unread")
        way = far.holder(packet.daddr) or (world.is_pod(packet.daddr) and best_route(far, packet.saddr))
        if not way or not way.device:
            raise Unknown(home, "network", f"it is unknown how packets for {packet.daddr} arrive at {home}")
        device = way.device
    check_route_mtu(host, packet, route)
    check_mtu(host, packet, link, far.link(device))
    check_mtu(home, packet, far.link(device), link)
    if (mtu := far.link(device).mtu) < link.mtu and world.is_pod(packet.daddr):
        says = f"the MTU of {device} on {home} is {mtu}, but {host} sends packets of {link.mtu} bytes"
        trip.narrow = Lost(home, "MTU", says, words=("mtu", str(mtu)), command=f"ip link set {device} mtu {link.mtu}")
    return _receive(
        trip, home, Packet(packet.protocol, *packet.ends, turn=packet.turn, iif=device, length=packet.length)
    )


def _tunnel(trip: Trip, host: str, home: str, link: Link, near: str, length: int) -> str:
    """Send the packet that wraps another, and return the interface that unwraps it."""
    kernel, end = trip.world.kernels[host], trip.world.kernels[home].own.links.get(link.name)
    _check_ends(trip.world, link.name, (host, home))
    if link.kind == "ipip" and end:
        _wrapped(trip, host, link, near, length)
        return end.name
    if link.kind != "vxlan" or " nolearning " not in link.text or " external " in link.text or kernel.remotes is None:
        raise Unknown(host, "tunnel", f"the tunnel {link.name} of {host} is not evaluated")
    mac = word_after(kernel.own.neighbours.get((link.name, near), ""), "lladdr")
    remote = kernel.remotes.get((link.name, mac), "")
    if end is None or (_port(end), word_after(end.text, "id")) != (_port(link), word_after(link.text, "id")):
        says = f"{home} has no interface {link.name} with the port and the ID that {host} uses"
        raise Lost(home, "tunnel", says, owner=PLUGIN, command=restart(PLUGIN))
    if mac != end.mac or not remote:
        says = f"the tunnel {link.name} of {host} has no entry for {home}, whose end has the MAC address {end.mac}"
        raise Lost(host, "tunnel", says, owner=PLUGIN, command=restart(PLUGIN))
    _wrapped(trip, host, link, remote, length)
    return end.name


def _check_ends(world: World, name: str, hosts: tuple[str, str]) -> None:
    """Raise Lost if the network plugin has bound an end of its tunnel to an address that the node no longer has."""
    spaces = {host: world.kernels[host].own for host in sorted(hosts) if name in overlays(world.kernels[host])}
    bound = {host: word_after(space.link(name).text, "local") for host, space in spaces.items()}
    if stale := [host for host, address in bound.items() if address and not spaces[host].holder(address)]:
        host, *others = stale
        says = f"the tunnel {name} of {host} sends from {bound[host]}, which is no longer an address of that node"
        raise Lost(host, "tunnel", says, owner=PLUGIN, command=restart(PLUGIN), also_on=tuple(others))


def _wrapped(trip: Trip, host: str, link: Link, remote: str, length: int = 0) -> None:
    """Send a tunnel's own packet. Nothing answers it, so conntrack always takes it for a new one."""
    outer = Packet("ipencap", "", 0, remote, 0) if link.kind == "ipip" else Packet("udp", "", 0, remote, _port(link))
    outer.length = length and length + (20 if version_of(remote) == 4 else 40) + 30 * (link.kind != "ipip")
    outer.saddr = _source(trip, host, outer)
    trip.note(host, "tunnel", f"{link.name} sends {outer}")
    try:
        _send(replace(trip, tracked={}), host, outer)
    except Lost as lost:
        raise replace(lost, says=f"{lost.says} (the tunnel {link.name} of the pods)") from None
