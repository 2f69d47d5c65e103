"""The addresses and routes that a node uses now, and that its next boot may not set. Pure.

A network file is never evaluated or edited. If it has changed since the boot, the answer is "could not tell". So it is
if the node uses an address or a route that no file names.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ..._inspect.boot.boot import Row
from ..._inspect.packets.ip_text import Address, Route, is_within, network_of, version_of, word_after
from ..._inspect.packets.packets import Kernel
from ...model import Cluster, once
from ..common.enumerations import briefly
from ..packets.kernel_hops import INNER
from ..packets.needs import addresses_of
from ..packets.routing import best_route
from ..workloads.pod_needs import has_network_pods
from .differences import Difference
from .interface_files import DHCLIENT_MANAGERS, MANAGERS, NETWORKD, InterfaceFile, InterfaceFiles
from .machine import Machine

__all__ = ["network"]

_ADDRESS, _ROUTE = "boot.address_lost", "boot.route_lost"
_ADDS_ROUTE = re.compile(
    r"(?:ip(?: -\S+)* r\w*|route(?: -\S+| inet6?)*) (?:add|replace) "
    r"(?:(?:-net|-host|to|blackhole|unreachable|prohibit) )?(\S+)"
)


class _ScriptedRoute(NamedTuple):
    """A route of the main table that the script of a unit sets."""

    unit: str
    # NETWORK/PREFIX, or a variable of the script
    to: str
    via: str
    row: Row


@once
def _node_addresses(cluster: Cluster) -> frozenset[str]:
    return frozenset(address for node in cluster.hosts for address in addresses_of(node))


def network(machine: Machine) -> Iterator[Difference]:
    """Yield each address and route that the node needs, and that no file or script gives it."""
    kernel = machine.kernel
    if kernel is None:
        yield Difference(_ADDRESS, "the program ip did not list the addresses and routes", "unknown")
        return
    files, addresses = InterfaceFiles(machine.boot), _used(machine, kernel)
    scripted = list(_scripted(machine))
    yield from _changed_files(files, addresses)
    for address in addresses:
        yield from _of_address(machine, files, address)
    for route in _needed_routes(machine, kernel):
        is_leased = any(_is_leased(machine, address) for address in addresses if address.device == route.device)
        if not (is_leased and _is_of_lease(machine, route)):
            yield from _of_route(machine, files, route, scripted)
    yield from _new_routes(machine, files, kernel, scripted)


def _changed_files(files: InterfaceFiles, addresses: Sequence[Address]) -> Iterator[Difference]:
    """Yield the files that no boot has used. A rejected one is a failure if an address in use depends on it."""
    changed = files.changed()
    for row in files.rejections(changed):
        is_needed = any([file.path for file in files.naming(held.address)] == [row.path] for held in addresses)
        place = row.place if row.number else row.path
        yield Difference(_ADDRESS, f"{place}: {row.text}", "fails" if is_needed else "unknown")
    if changed:
        verb = "has" if len(changed) == 1 else "have"
        summary = f"{briefly(changed)} {verb} changed since the boot, and only a boot can test the network: check it"
        yield Difference(_ADDRESS, summary, "unknown")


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


def _is_leased(machine: Machine, address: Address) -> bool:
    """Tell whether the address has a lifetime, as one from DHCP or from a router has."""
    dumped = machine.boot.dumps.texts["addresses"] if machine.boot.dumps else ""
    return bool(re.search(rf" {re.escape(address.text)} .* dynamic ", dumped))


def _starts(machine: Machine, manager: str, files: Sequence[InterfaceFile]) -> bool:
    """Tell whether the boot starts the manager of these files. Netplan starts systemd-networkd by itself."""
    is_of_netplan = manager == NETWORKD and any(file.topic == "netplan" for file in files)
    return machine.runs(manager) or (is_of_netplan and not machine.systemd.is_masked(manager))


def _of_address(machine: Machine, files: InterfaceFiles, address: Address) -> Iterator[Difference]:
    """Yield the address if it is leased, if no file names it, or if the manager of its file does not start."""
    commands = (command for command in machine.systemd.run_at_boot("ip") if address.text in command.words)
    is_scripted = any(re.match(r"ip( -\S+)* a\w* (add|replace) ", " ".join(command.words)) for command in commands)
    if is_scripted or machine.boot.is_container:
        return
    is_leased = _is_leased(machine, address)
    own = files.files if is_leased else files.giving(address.address, address.device)
    managers = [unit for unit in MANAGERS if is_leased or any(unit in file.managers for file in own)]
    active = [unit for unit in managers if machine.systemd.is_active(unit)]
    if any(_starts(machine, unit, own) for unit in active or managers):
        if is_leased:
            yield _of_lease(files, address)
    elif active:
        yield _manager_off(machine, files, address, active[0])
    else:
        summary = f"no file that the boot uses is known to give {address.device} the address {address.address}"
        yield Difference(_ADDRESS, summary, "unknown")


def _of_lease(files: InterfaceFiles, address: Address) -> Difference:
    """Describe a leased address. If all files that ask for it are off, somebody has brought the interface up."""
    asking = [file for file in files.files if {f"DEVICE={address.device}", "BOOTPROTO=dhcp"} <= set(file.lines)]
    if asking and all(file.is_off for file in asking):
        return Difference(_ADDRESS, f"{asking[0].path} does not bring {address.device} up at the boot", "unknown")
    summary = f"{address.address} is leased, and {address.device} may get another address"
    return Difference(_ADDRESS, summary, "survived")


def _manager_off(machine: Machine, files: InterfaceFiles, address: Address, manager: str) -> Difference:
    """Describe a manager that runs, and would not start. It may only be enabled if no other one can have the job."""
    fault = machine.faults(manager)[0]
    name = manager.removesuffix(".service")
    summary = f"{address.device} does not get {address.address}, because {name} does not start: {fault.why}"
    if any(machine.systemd.is_active(other) for other in MANAGERS if other != manager):
        return Difference(_ADDRESS, summary, "unknown")
    return Difference(_ADDRESS, summary, corrections=() if files.changed() else fault.corrections)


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


def _scripted(machine: Machine) -> Iterator[_ScriptedRoute]:
    """Yield each route that the script of a unit sets, by itself or from a table that it reads."""
    commands = machine.systemd.commands
    for command in commands:
        text = " ".join(command.words)
        found = _ADDS_ROUTE.match(text)
        if not found or word_after(text, "table") not in ("", "main", "254"):
            continue
        via, mask = word_after(text, "via") or word_after(text, "gw"), word_after(text, "netmask")
        to = found[1]
        if to == "default":
            to = "::/0" if ":" in via else "0.0.0.0/0"
        wanted = network_of(f"{to}/{mask}" if mask else to)
        tables = [own.words[1] for own in commands if own.words[0] == "reads" and own.row.path == command.row.path]
        if wanted or not tables:
            yield _ScriptedRoute(command.unit, str(wanted or to), via, command.row)
            continue
        for row in machine.boot.rows("tables"):
            if row.path in tables:
                to, *rest = row.text.split()
                yield _ScriptedRoute(command.unit, str(network_of(to)), "".join(rest[-1:]), row)


def _is_of_lease(machine: Machine, route: Route) -> bool:
    """Tell whether DHCP has given the route. dhclient does not mark its routes, so its leases are asked."""
    if " proto dhcp" in route.text:
        return True
    if not any(map(machine.runs, DHCLIENT_MANAGERS)):
        return False
    rows = machine.boot.rows("leases")
    # Option 121 has the prefix length, the significant bytes of the network, and the gateway.
    octets = route.to.partition("/")[0].split(".")[: (route.length + 7) // 8]
    wanted = " ".join((str(route.length), *octets, *route.via.split(".")))
    given = (re.sub(r"[ ,.;]+", " ", row.text.replace("routers", "0")) for row in rows)
    return any(f" {wanted} " in text for text in given) if rows else not route.length


def _of_route(
    machine: Machine, files: InterfaceFiles, route: Route, scripted: Sequence[_ScriptedRoute]
) -> Iterator[Difference]:
    """Yield the route unless a file names it, a script sets it, or a manager has set it from unchanged files."""
    what = f"the route to {route.to}" if route.length else "the default route"
    named = (route.via, route.to.partition("/")[0]) if route.length else (route.via,)
    units = [own.unit for own in scripted if own.to == str(network_of(route.to))]
    is_in_file = any(_starts(machine, unit, [file]) for file in files.naming(*named) for unit in file.managers)
    if is_in_file or any(map(machine.runs, units)):
        return
    if units:
        fault = machine.faults(units[0])[0]
        summary = f"{what} is lost, because {units[0].removesuffix('.service')} does not start: {fault.why}"
        yield Difference(_ROUTE, summary, corrections=fault.corrections)
        return
    # A manager marks its routes, and `ip route add` does not.
    is_managed = re.search(" proto (static|dhcp)", route.text) and not files.changed()
    is_given_to_container = machine.boot.is_container and not route.length
    has_manager_off = any(machine.systemd.is_active(unit) for file in files.naming(*named) for unit in file.managers)
    if is_managed or is_given_to_container or has_manager_off:  # the address has the finding about that manager
        return
    unread = [own.row.place for own in scripted if not network_of(own.to) and machine.runs(own.unit)]
    where = f"is lost, unless {unread[0]} sets it" if unread else "is in no file that was read"
    yield Difference(_ROUTE, f"{what} via {route.via} {where}", "unknown")


def _new_routes(
    machine: Machine, files: InterfaceFiles, kernel: Kernel, scripted: Sequence[_ScriptedRoute]
) -> Iterator[Difference]:
    """Yield the routes of changed scripts that the node does not have now, and that concern what it must reach."""
    now = {(str(network_of(route.to)), route.via) for route in kernel.own.routes}
    pods = [route.to for route in kernel.own.routes if route.via in _node_addresses(machine.cluster)]
    targets = (*sorted(_targets(machine, kernel)), *pods, "0.0.0.0/0")
    for unit, to, via, row in scripted:
        wanted = network_of(to)
        is_new = (to, via) not in now and files.is_changed(row.path) and machine.systemd.is_started(unit)
        if wanted is None or "$" in via or not is_new:
            continue
        for target in targets:
            used = best_route(kernel.own, target.partition("/")[0])
            if not is_within(target, to) or used is None or wanted.prefixlen < used.length or used.via == via != "":
                continue
            if wanted.prefixlen > used.length:
                yield Difference(_ROUTE, f"{row.place} leads the packets for {target} to {via or 'nowhere'}")
            else:
                yield Difference(_ROUTE, f"{row.place} sets another route to {to}, via {via or 'nowhere'}", "unknown")
            break
