"""The addresses and routes that a node uses now, and that its next boot would not set. Pure.

The right edit of a network file is a guess, so a difference names the place and the cause, and mends no file.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from ..._inspect.boot.boot import Row
from ..._inspect.packets.ip_text import Address, Route, is_within, network_of, version_of
from ..._inspect.packets.packets import Kernel
from ...model import Cluster, once
from ..packets.kernel_hops import INNER
from ..packets.needs import addresses_of
from ..packets.routing import best_route
from ..workloads.pod_needs import has_network_pods
from .differences import Difference
from .interface_files import NETWORKD, SavedRoute, Setup, route_of
from .interfaces import Interfaces
from .machine import Machine

__all__ = ["network"]

_ADDRESS, _ROUTE = "boot.address_lost", "boot.route_lost"
# The files of the last three are not read.
_MANAGERS = (
    *(NETWORKD, "NetworkManager.service", "networking.service", "network.service"),
    *("wicked.service", "dhcpcd.service", "connman.service"),
)


@once
def _node_addresses(cluster: Cluster) -> frozenset[str]:
    return frozenset(address for node in cluster.hosts for address in addresses_of(node))


def network(machine: Machine) -> Iterator[Difference]:
    """Yield each address and route that the node needs, and that no file or script gives it."""
    kernel = machine.kernel
    if kernel is None:
        yield Difference(_ADDRESS, "the program ip did not list the addresses and routes", "unknown")
        return
    files, addresses = Interfaces(machine, kernel.own), _used(machine, kernel)
    routes = list(_needed_routes(machine, kernel))
    devices = dict.fromkeys((*(address.device for address in addresses), *(route.device for route in routes)))
    setups = {device: files.setup_of(device) for device in devices}
    if files.is_netplan_unread():
        if files.is_changed("netplan"):
            yield Difference(_ADDRESS, "netplan's files have changed, and its generator could not be run", "unknown")
        addresses = [address for address in addresses if setups[address.device]]
    losses = [(held.device, lost) for held in addresses for lost in _of_address(files, held, setups[held.device])]
    found, scripted = [lost for __, lost in losses], list(_scripted(machine))
    unsure = {device for device, lost in losses if lost.effect == "unknown"}
    for route in (route for route in routes if route.device not in unsure):
        # Without a setup, a default route or a leased one goes with the address, or comes from what runs the container.
        if setups[route.device] or (route.length and "proto dhcp" not in route.text and not files.is_netplan_unread()):
            found += _of_route(files, route, setups[route.device], scripted)
    saved = [route for setup in setups.values() if setup for route in setup.routes]
    new = list(_new_routes(files, kernel, saved, [own for unit, own in scripted if machine.systemd.is_started(unit)]))
    found += (difference for difference in new if difference.effect == "fails")
    yield from found
    if all(difference.effect == "survived" for difference in found):
        yield from new
        doubts = [files.doubt(setup, device) for device, setup in setups.items() if setup]
        doubts += [files.netplan_error()] if files.is_changed("netplan") else []
        yield from (Difference(_ADDRESS, doubt, "unknown") for doubt in doubts if doubt)


def _used(machine: Machine, kernel: Kernel) -> list[Address]:
    """Return the addresses that components listen at or that this login came to, and the first of the default route."""
    node, kubelet = machine.node, machine.node.kubelet
    named = {
        *kernel.login.split()[2:3],
        *(listener.address for listener in (kubelet.needs.listens_at if kubelet else ())),
    }
    named |= {node.apiserver.address} if node.apiserver is not None else set()
    named -= set(kubelet.floating if kubelet else ())
    outer = [held for held in kernel.own.addresses if not INNER.match(held.device)]
    devices = {route.device for route in kernel.own.routes if route.to == "0.0.0.0/0" and route.table == "main"}
    first = [held for held in outer if held.device in devices and version_of(held.address) == 4][:1]
    return list(dict.fromkeys((*first, *(held for held in outer if held.address in named))))


def _of_address(files: Interfaces, address: Address, setup: Setup | None) -> Iterator[Difference]:
    machine, lost = files.machine, f"{address.device} does not get {address.address}"
    commands = (command for command in machine.systemd.run_at_boot("ip") if address.text in command.words)
    if any(re.match(r"ip( -\S+)* a\w* (add|replace) ", " ".join(command.words)) for command in commands):
        return
    if setup is None:
        if not machine.boot.is_container:
            yield _unmanaged(files, address, lost)
    elif row := setup.obstacle:
        yield Difference(_ADDRESS, f"{lost} from {files.place(row)}: {row.text}")
    elif own := next((text for text in setup.addresses if text.partition("/")[0] == address.address), ""):
        others = (*_node_addresses(machine.cluster), *(route.via for route in setup.routes))
        near = [other for other in others if is_within(other, address.text)]
        row = setup.addresses[own]
        if "/" in own and files.is_changed(row.path) and not all(is_within(other, own) for other in near):
            summary = f"{files.place(row)} gives {address.device} {own} in place of {address.text}, which cuts it off"
            yield Difference(_ADDRESS, summary)
    elif files.gives(setup, address):
        yield _leased(address)
    elif place := files.unread(setup):
        yield Difference(_ADDRESS, f"{lost}, unless from {place}, which was not read", "unknown")
    elif (doubt := files.doubt(setup, address.device)) and files.elsewhere(setup, address):
        yield Difference(
            _ADDRESS, f"{address.address} moves from {address.device} to another interface: {doubt}", "unknown"
        )
    else:
        new = (text for text in setup.addresses if not files.own.holder(text.partition("/")[0]))
        text = next((text for text in new if version_of(text) == version_of(address.address)), "")
        cause = f"it gives it {text}" if text else "it asks DHCP" if setup.has_dhcp else "it has no such address"
        cause += "; the address was set by hand" if files.is_tried(setup) and not files.netplan_error() else ""
        place = files.place(setup.addresses.get(text) or Row(setup.path, 0, ""))
        yield Difference(_ADDRESS, "; ".join(filter(None, (f"{lost} from {place}: {cause}", files.netplan_error()))))


def _leased(address: Address) -> Difference:
    summary = f"{address.address} is leased, and {address.device} may get another address"
    return Difference(_ADDRESS, summary, "survived")


def _unmanaged(files: Interfaces, address: Address, lost: str) -> Difference:
    """Describe an interface for which no manager that starts has a file."""
    machine = files.machine
    active = [unit for unit in _MANAGERS if machine.systemd.is_active(unit)]
    if (error := files.netplan_error()) and (files.is_changed("netplan") or active == [NETWORKD]):
        return Difference(_ADDRESS, f"{lost} from {error}")
    # Only a manager that runs now, and whose file has today's address, may be enabled.
    setup = files.setup_of(address.device, active.__contains__)
    if setup and files.gives(setup, address) and not setup.obstacle:
        fault = machine.faults(setup.unit)[0]
        summary = f"{lost}, because {setup.unit.removesuffix('.service')} does not start: {fault.why}"
        is_alone = not set(active) & set(_MANAGERS[-3:])
        return (
            Difference(_ADDRESS, summary, mends=fault.mends) if is_alone else Difference(_ADDRESS, summary, "unknown")
        )
    if files.is_leased(address) and any(machine.runs(unit) for unit in active if unit != NETWORKD):
        return _leased(address)
    if active == [NETWORKD] and not files.own.link(address.device).kind:
        return Difference(_ADDRESS, f"{lost}: no file of systemd-networkd or netplan matches it")
    return Difference(
        _ADDRESS, f"no file that was read gives {address.device} the address {address.address}", "unknown"
    )


def _targets(machine: Machine, kernel: Kernel) -> set[str]:
    """Return the addresses that the node must reach: the other nodes, the API server, and this login's client."""
    kubelet = machine.node.kubelet
    server = kubelet.kubeconfig_server.partition("//")[2].rpartition(":")[0].strip("[]") if kubelet else ""
    found = {
        *_node_addresses(machine.cluster),
        *kernel.login.split()[:1],
        kubelet.endpoint.address if kubelet and kubelet.endpoint else server,
    }
    return {
        address
        for address in found
        if network_of(address) and not kernel.own.holder(address) and not address.startswith("127.")
    }


def _needed_routes(machine: Machine, kernel: Kernel) -> Iterator[Route]:
    """Yield the default routes, those to the targets, and those to other nodes' pods unless a plugin sets them."""
    used = {best_route(kernel.own, target) for target in _targets(machine, kernel)}
    for route in kernel.own.routes:
        is_of_daemon = re.search(r" proto (?!static|boot|dhcp)", route.text)
        if route.table != "main" or not route.via or INNER.match(route.device) or is_of_daemon:
            continue
        is_of_pods = route.via in _node_addresses(machine.cluster) and not _has_routing_pods(machine.cluster)
        if (not route.length and version_of(route.via) == 4) or route in used or is_of_pods:
            yield route


@once
def _has_routing_pods(cluster: Cluster) -> bool:
    """Tell whether a network plugin runs, or a cloud's controller, which routes the pods' networks."""
    workloads = (
        workload.name for node in cluster.masters if node.controllers for workload in node.controllers.workloads or ()
    )
    return has_network_pods(cluster) or any(re.search("kindnet|kube-router", name) for name in workloads)


def _scripted(machine: Machine) -> Iterator[tuple[str, SavedRoute]]:
    """Yield each route that the script of a unit sets, by itself or from a table that it reads, with that unit."""
    commands = machine.systemd.commands
    for command in commands:
        for route in route_of(list(command.words), command.row):
            reads = [own.words[1] for own in commands if own.words[0] == "reads" and own.row.path == command.row.path]
            if network_of(route.to) or not reads:
                yield command.unit, route
                continue
            lines = ((row.text.split(), row) for row in machine.boot.rows("tables") if row.path in reads)
            for (to, *rest), row in lines:
                yield command.unit, SavedRoute(str(network_of(to)), "".join(rest[-1:]), "", row)


def _is_of_lease(files: Interfaces, route: Route, setup: Setup) -> bool:
    """Tell whether DHCP has given the route. dhclient does not mark its routes, so its leases are asked."""
    rows = files.boot.rows("leases")
    if " proto dhcp" in route.text or setup.unit not in ("networking.service", "network.service"):
        return " proto dhcp" in route.text
    # Option 121 has the prefix length, the significant bytes of the network, and the gateway.
    octets = route.to.partition("/")[0].split(".")[: (route.length + 7) // 8]
    wanted = " ".join((str(route.length), *octets, *route.via.split(".")))
    given = (re.sub(r"[ ,.;]+", " ", row.text.replace("routers", "0")) for row in rows)
    return any(f" {wanted} " in text for text in given) if rows else not route.length


def _of_route(
    files: Interfaces, route: Route, setup: Setup | None, scripted: list[tuple[str, SavedRoute]]
) -> Iterator[Difference]:
    machine, to = files.machine, str(network_of(route.to))
    what = f"the route to {route.to}" if route.length else "the default route"
    saved = [own for own in setup.routes if own.to == to] if setup else []
    scripts = [(unit, own) for unit, own in scripted if own.to == to or not network_of(own.to)]
    units = [unit for unit, own in scripts if own.to == to]
    if any(own.via == route.via for own in saved) or any(map(machine.runs, units)) or (setup and setup.obstacle):
        return
    if setup and setup.has_dhcp and _is_of_lease(files, route, setup):
        return
    # A manager marks its routes, and `ip route add` does not.
    if (
        setup
        and re.search(" proto (static|dhcp)", route.text)
        and files.is_tried(setup)
        and not files.has_lost_files(setup)
    ):
        return
    now = {(str(network_of(own.to)), own.via) for own in files.own.routes}
    changed = [own for own in saved if files.is_changed(own.row.path) and (own.to, own.via) not in now]
    unread = [own.row.place for unit, own in scripts if machine.runs(unit)]
    unread += [files.place(own.row) for own in saved if not network_of(own.via)]
    if units:
        fault = machine.faults(units[0])[0]
        summary = f"{what} is lost, because {units[0].removesuffix('.service')} does not start: {fault.why}"
        yield Difference(_ROUTE, summary, mends=fault.mends)
    elif place := next(iter(unread), files.unread(setup) if setup else ""):
        yield Difference(_ROUTE, f"{what} via {route.via} is lost, unless {place} sets it", "unknown")
    elif changed:
        summary = f"{files.place(changed[0].row)} changes the gateway of {what} from {route.via} to {changed[0].via}"
        yield Difference(_ROUTE, summary)
    else:
        where = f": {files.place(Row(setup.path, 0, ''))} does not have it" if setup else ""
        # DHCP may give another gateway, and the program of a tunnel sets its own routes.
        is_tunnel = files.own.link(route.device).kind not in ("", "veth")
        may_come = not route.length and (setup.has_dhcp or bool(saved)) if setup else is_tunnel
        yield Difference(_ROUTE, f"{what} via {route.via} is in no file{where}", "unknown" if may_come else "fails")


def _new_routes(
    files: Interfaces, kernel: Kernel, saved: list[SavedRoute], scripted: list[SavedRoute]
) -> Iterator[Difference]:
    """Yield the routes of changed files that the node does not have now, and that lead what it needs astray."""
    machine, now = files.machine, {(str(network_of(route.to)), route.via) for route in kernel.own.routes}
    pods = [route.to for route in kernel.own.routes if route.via in _node_addresses(machine.cluster)]
    for route in (*saved, *scripted):
        to, via, metric, row = route
        wanted = network_of(to)
        if wanted is None or (to, via) in now or "$" in via or not files.is_changed(row.path):
            continue
        for target in (*sorted(_targets(machine, kernel)), *pods, "0.0.0.0/0"):
            used = best_route(kernel.own, target.partition("/")[0])
            if not is_within(target, to) or used is None or wanted.prefixlen < used.length or used.via == via != "":
                continue
            rivals = [own.metric for own in (*saved, *scripted) if (own.to, own.via) == (to, used.via)]
            first = min(map(int, filter(str.isdecimal, rivals)), default=used.metric)
            if wanted.prefixlen > used.length or (route in scripted and used.length and not (rivals or metric)):
                yield Difference(_ROUTE, f"{files.place(row)} leads the packets for {target} to {via or 'nowhere'}")
            elif via and not (metric.isdecimal() and int(metric) > first):
                yield Difference(_ROUTE, f"{files.place(row)} adds a second route to {to}, via {via}", "unknown")
            break
