"""Choose a packet's route as the kernel does, and judge whether that route leads to the destination."""

from __future__ import annotations

from dataclasses import replace

from ..._inspect.packets.ip_text import Route, RouteRule, Space, is_within, network_of, version_of, word_after
from ..._inspect.packets.packets import Kernel
from . import changes
from .calico import lacks_bgp_route
from .matching import every, fits
from .owners import PLUGIN, restart
from .trip import Fork, Lost, Packet, Trip, Unknown, World

__all__ = ["TUNNELS", "best_route", "is_local", "look_up", "route_of", "source_for", "way_back"]

TUNNELS = ("vxlan", "ipip", "geneve", "wireguard", "tun", "gre", "openvswitch")
_SELECTORS = {
    **{"from": "saddr", "to": "daddr", "iif": "iif", "oif": "oif", "fwmark": "mark"},
    **{"ipproto": "protocol", "sport": "sport", "dport": "dport"},
}
_REFUSALS = ("blackhole", "unreachable", "prohibit")
_BY_HAND = ("", "boot", "static", "kernel")  # the `proto` of routes that no daemon maintains


def is_local(kernel: Kernel, address: str) -> bool:
    """Tell whether the node itself has the address."""
    return address.startswith("127.") or kernel.own.holder(address) is not None


def source_for(kernel: Kernel, device: str, to: str) -> str:
    """Return the address from which the node sends through an interface."""
    own = [a for a in kernel.own.addresses if version_of(a.text) == version_of(to) and not a.text.startswith("fe80")]
    own.sort(key=lambda each: (each.device != device, each.device == "lo", not is_within(to, each.text)))
    return own[0].address if own else ""


def best_route(space: Space, address: str, table: str = "main") -> Route | None:
    """Return a table's route for the address, or None."""
    found = (each for each in space.routes if each.table == table and is_within(address, each.to))
    return min(found, key=lambda each: (-each.length, each.metric), default=None)


def look_up(trip: Trip, host: str, packet: Packet) -> tuple[RouteRule | None, Route | None]:
    """Return the ip rule that decides on a packet for another machine, and the route that the rule leads to."""
    space, skipped = trip.world.kernels[host].own, 0
    for rule in sorted(space.rules, key=lambda each: each.priority):
        if rule.version != version_of(packet.daddr) or rule.priority < skipped:
            continue
        applies = _selects(rule, packet)
        if applies is None:
            doubt = Unknown(host, "ip rule", f"an ip rule on {host} cannot be evaluated: {rule.text}")
            applies = trip.choose((host, rule), doubt)
        if not applies:
            continue
        if any(word in _REFUSALS for word in rule.text.split()):
            return rule, None
        skipped = int(word_after(rule.text, "goto") or 0)
        route = best_route(space, packet.daddr, word_after(rule.text, "lookup"))
        is_own = route is not None and (route.kind, route.table) == ("local", "local")
        is_skipped = route is None or route.kind == "throw" or is_own
        if route and not is_skipped and route.length > int(word_after(rule.text, "suppress_prefixlength") or -1):
            return rule, route
    return None, None


def way_back(kernel: Kernel, packet: Packet, mark: int) -> str:
    """Say where the route to a packet's source leads: to the "same" interface, an "other" one, "nowhere", or "".

    The empty answer means that the route is unknown.
    """
    if packet.iif == "lo":
        return "same"
    try:
        reply = Packet("", packet.daddr, 0, packet.saddr, 0, mark=mark)
        route = look_up(Trip(World({"": kernel}, {})), "", reply)[1]
    except Fork:
        return ""
    if is_local(kernel, packet.saddr) or (route and "nexthop" in route.text):
        return ""
    if route is None or route.kind != "unicast":
        return "nowhere"
    return "same" if route.device == packet.iif else "other"


def _selects(rule: RouteRule, packet: Packet) -> bool | None:
    fields = {**vars(packet), "iif": packet.iif or "lo", "oif": ""}
    words = iter(word for word in rule.text.split() if word not in ("not", "[detached]", "nop", *_REFUSALS))
    answer = every(
        fits(_SELECTORS[key], fields[_SELECTORS[key]], value) if key in _SELECTORS else None
        for key, value in zip(words, words, strict=False)
        if value != "all" and key not in ("lookup", "goto", "proto", "suppress_prefixlength")
    )
    return None if answer is None else answer != rule.text.startswith("not ")


def route_of(trip: Trip, host: str, packet: Packet, device: str = "") -> Route:
    """Return the packet's route, or raise Lost. `device` leads to the destination, if that is a pod of this node."""
    world, address = trip.world, packet.daddr
    rule, route = look_up(trip, host, packet)
    _check_claims(world, host, (address, route.via if route else ""))
    if route and ("nexthop" in route.text or " encap " in route.text or route.via == "inet6"):
        raise Unknown(host, "route", f"a route on {host} cannot be followed: {route.text}")
    if lacks_bgp_route(world, host, address, route):
        trip.unlearnt = trip.unlearnt or (host, world.home(address))
    if route and _leads_there(world, host, route, address, device):
        return route
    main = best_route(world.kernels[host].own, address)
    if rule and (route is None or (route.table not in ("main", "local") and main)):
        raise _wrong_rule(world, host, packet, rule, route)
    lost = Lost(host, "route", f"{host} has no route to {address}", elsewhere=lambda kernel: _its(kernel, address))
    if route and (world.is_own(route.to) or route.kind != "unicast"):
        does = "sends them the wrong way" if route.kind == "unicast" else "discards them"
        says = f"the route of {host} for packets to {address} {does}"
        lost = replace(lost, says=says, culprit=route.text, words=(route.to, route.via or route.device or route.kind))
        if word_after(route.text, "proto") not in _BY_HAND:
            raise replace(lost, owner=PLUGIN, command=restart(PLUGIN))
        # A route for the whole pod network may only be there to catch what no other route takes.
        is_of_node = any(route.to in each.subnets for each in world.kernels.values())
        if world.is_own(route.to) and (is_of_node or route.to not in world.pod_networks):
            raise replace(lost, changes=(changes.delete_route(route),))
    elif route and address in world.endpoints:
        says = f"the gateway {route.via}, by which {host} sends its packets to {address}, does not answer"
        lost = replace(lost, says=says, culprit=route.text)
    elif route:
        lost = replace(lost, says=f"{lost.says} on {world.home(address)}", culprit=f"the packets follow: {route.text}")
    if wanted := _wanted(world, host, address, device):
        raise replace(lost, changes=(changes.add_route(wanted),))
    if world.is_pod(address):
        raise replace(lost, owner=PLUGIN, command=restart(PLUGIN))
    raise replace(lost, command=f"ip route add {address} via GATEWAY")


def _check_claims(world: World, host: str, addresses: tuple[str, ...]) -> None:
    """Raise Lost if a route makes the host take another node's address for its own, although no interface has it.

    As a gateway, that node then only works until its entry in the neighbour table expires.
    """
    space = world.kernels[host].own
    for address in addresses:
        route = best_route(space, address, "local") if world.nodes.get(address, host) != host else None
        if route and route.kind == "local" and world.is_own(route.to) and not space.holder(address):
            says = f"a route of {host} claims {address}, which {world.nodes[address]} has, and keeps its packets"
            raise Lost(host, "route", says, (changes.delete_route(route),), route.text, words=(route.to, route.kind))


def _its(kernel: Kernel, address: str) -> str:
    route = best_route(kernel.own, address)
    is_there = is_local(kernel, address) or any(each.holder(address) for each in kernel.pods)
    return f"the route {route.text}" if route and not is_there else ""


def _leads_there(world: World, host: str, route: Route, address: str, device: str) -> bool:
    """Tell whether the route may lead to the address. A router may know the way, unless other routes need none."""
    space, home = world.kernels[host].own, world.home(address)
    link = space.link(route.device)
    if route.kind != "unicast":
        return False
    if device:
        return route.device == device and not route.via
    is_dead = space.neighbours.get((route.device, route.via), "").endswith(("FAILED", "INCOMPLETE"))
    if not home or home == host:
        return not (is_dead and address in world.endpoints)
    if link.kind == "dummy" or route.device in ("lo", "docker0", world.kernels[host].bridge):
        return False
    if route.via and world.home(route.via) == home:
        return True
    if not world.is_pod(address):
        near = [each.device for each in space.addresses if is_within(address, each.text)]
        # Some hosters route even within a subnet, and some plugins encrypt the packets between nodes.
        has_router = " lladdr " in space.neighbours.get((route.device, route.via), "")
        return not near or link.kind == "wireguard" or (route.device in near and (has_router or not route.via))
    if link.kind in TUNNELS and (world.is_own(route.to) or not world.pod_networks):
        return True
    return not is_dead and not _ways_to_pods(world)


def _ways_to_pods(world: World) -> set[str]:
    """Return how nodes reach the pods of others without a router: "direct", "tunnel", both or neither."""
    return {
        "tunnel" if kernel.own.link(route.device).kind in TUNNELS else "direct"
        for kernel in world.kernels.values()
        for route in kernel.own.routes
        if route.via and is_within(route.to, *world.pod_networks)
        if route.via in world.nodes or kernel.own.link(route.device).kind in TUNNELS
    }


def _wanted(world: World, host: str, address: str, device: str) -> str:
    """Return the route that the node should have, or "" if only the network plugin or the operator knows."""
    space, home = world.kernels[host].own, world.home(address)
    for each in space.addresses:
        if is_within(address, each.text) and (each.device == device or not world.is_pod(address)):
            subnet = str(network_of(each.text))
            is_taken = any(route.to == subnet and route.table == "main" for route in space.routes)
            return f"{address if is_taken else subnet} dev {each.device} src {each.address}"
    if device:
        return f"{address} dev {device}"
    if home not in world.kernels or "tunnel" in _ways_to_pods(world) or not world.is_pod(address):
        return ""
    subnets = [each for each in world.kernels[home].subnets if is_within(address, each)]
    for via in (each for each, name in world.nodes.items() if name == home and version_of(each) == version_of(address)):
        way = best_route(space, via)
        if subnets and way and way.kind == "unicast" and not way.via:
            return f"{subnets[0]} via {via} dev {way.device}"
    return ""


def _wrong_rule(world: World, host: str, packet: Packet, rule: RouteRule, route: Route | None) -> Lost:
    """Blame an ip rule. Delete it if it only concerns the cluster; otherwise let the needed packets jump over it."""
    does = f"sends {packet} to table {route.table}, which has the route {route.text}" if route else f"discards {packet}"
    lost = Lost(
        *(host, "ip rule", f"an ip rule on {host} {does}", (), f"ip rule {rule.priority}: {rule.text}"),
        words=("rule", *(word for word in rule.text.split() if word not in ("from", "all", "lookup"))),
        elsewhere=lambda kernel: "no such rule" if all(each.text != rule.text for each in kernel.own.rules) else "",
        command=" ".join(changes.delete_route_rule(rule).do),
    )
    to, is_refusal = word_after(rule.text, "to"), route is None or route.kind != "unicast"
    # A refusal for the address of a machine also protects that machine's other ports.
    protects = is_refusal and to in (*world.nodes, *world.endpoints)
    is_for_cluster = world.is_own(to) and not rule.text.startswith("not ") and not protects
    if is_for_cluster and word_after(rule.text, "proto") in _BY_HAND:
        return replace(lost, changes=(changes.delete_route_rule(rule),))
    rules = [each for each in world.kernels[host].own.rules if each.version == rule.version]
    others = [each.priority for each in rules if each.priority >= rule.priority and each.text != rule.text]
    targets = world.group(packet.daddr)
    # A packet that has jumped to this rule needs a longer jump, before the first one.
    jumps = [each for each in rules if word_after(each.text, "goto") == str(rule.priority) and _selects(each, packet)]
    first = jumps[0] if jumps else rule
    # A jump skips all rules of a priority.
    is_shared = any(each.priority == first.priority and " goto " not in each.text for each in rules if jumps)
    if is_shared or not 0 < first.priority <= rule.priority < min(others, default=0):
        return lost
    if world.is_pod(packet.daddr) and targets == (packet.daddr,):
        return lost
    selectors = _narrowed(world, packet) if is_refusal or jumps else ["from all to {}"]
    texts = (f"{each.format(target)} goto {min(others)}" for each in selectors for target in targets)
    added = (RouteRule(rule.version, first.priority - 1, text) for text in texts)
    return replace(lost, changes=tuple(map(changes.add_route_rule, added)), stays=True)


def _narrowed(world: World, packet: Packet) -> list[str]:
    """Return the selectors of an exception from a refusal, with {} for the destination."""
    if not packet.iif:
        return ["from all to {} iif lo"]
    port = f"dport {packet.dport}" if packet.dport else f"sport {packet.sport}"
    only = f" ipproto {packet.protocol} {port}" if not world.is_pod(packet.daddr) else ""
    return [f"from {each} to {{}}{only}" for each in world.group(packet.saddr)]
