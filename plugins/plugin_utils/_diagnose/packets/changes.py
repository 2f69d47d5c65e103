"""The changes of interfaces, routes and settings, each with its undo and its effect on the dump."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ..._inspect.packets.ip_text import Address, Link, Route, RouteRule, network_of, read_route, version_of, word_after
from ..._inspect.packets.packets import Kernel
from .trip import Change

__all__ = [
    "add_address",
    "add_bridge",
    "add_route",
    "add_route_rule",
    "delete_address",
    "delete_neighbour",
    "delete_qdisc",
    "delete_route",
    "delete_route_rule",
    "set_link",
    "set_sysctl",
]


def _with(kernel: Kernel, **fields: Any) -> Kernel:
    return replace(kernel, own=replace(kernel.own, **fields))


def _without(name: str, item: object) -> Callable[[Kernel], Kernel]:
    return lambda kernel: _with(kernel, **{name: tuple(each for each in getattr(kernel.own, name) if each != item)})


def _ip(what: str, verb: str, text: str, after: Callable[[Kernel], Kernel], version: int = 4) -> Change:
    """Return `ip WHAT add TEXT` or `ip WHAT del TEXT`, with the other as its undo."""
    head = ("ip", "-6", what) if version == 6 else ("ip", what)
    other, was = ("add", f"{what} {text}") if verb == "del" else ("del", "")
    return Change((*head, verb, *text.split()), (*head, other, *text.split()), after, was)


def _connected(kernel: Kernel, device: str) -> Kernel:
    """Add the routes that the kernel makes for the addresses of an interface."""
    made = (read_route(f"{network_of(a.text)} dev {device}") for a in kernel.own.addresses if a.device == device)
    return _with(kernel, routes=(*kernel.own.routes, *made))


def set_link(link: Link, new: str, old: str, **fields: Any) -> Change:
    """Change a setting of an interface."""

    def after(kernel: Kernel) -> Kernel:
        changed = _with(kernel, links={**kernel.own.links, link.name: replace(link, **fields)})
        return _connected(changed, link.name) if new == "up" else changed

    head = ("ip", "link", "set", "dev", link.name)
    return Change((*head, *new.split()), (*head, *old.split()), after, f"link {link.name} {old}")


def add_bridge(name: str) -> Change:
    """Create a bridge."""
    made = {name: Link(name, kind="bridge")}
    return _ip("link", "add", f"{name} type bridge", lambda k: _with(k, links={**k.own.links, **made}))


def add_address(address: Address) -> Change:
    """Give an interface an address."""

    def after(kernel: Kernel) -> Kernel:
        return _connected(_with(kernel, addresses=(*kernel.own.addresses, address)), address.device)

    return _ip("addr", "add", f"{address.text} dev {address.device}", after)


def delete_address(address: Address) -> Change:
    """Take an address from an interface."""
    return _ip("addr", "del", f"{address.text} dev {address.device}", _without("addresses", address))


def add_route(text: str) -> Change:
    """Add a route."""
    route = read_route(text)
    return _ip("route", "add", text, lambda k: _with(k, routes=(*k.own.routes, route)), version_of(route.to))


def delete_route(route: Route) -> Change:
    """Delete a route."""
    return _ip("route", "del", route.text, _without("routes", route), version_of(route.to))


def add_route_rule(rule: RouteRule) -> Change:
    """Add an ip rule."""
    text = f"priority {rule.priority} {rule.text}"
    return _ip("rule", "add", text, lambda k: _with(k, rules=(*k.own.rules, rule)), rule.version)


def delete_route_rule(rule: RouteRule) -> Change:
    """Delete an ip rule."""
    return _ip("rule", "del", f"priority {rule.priority} {rule.text}", _without("rules", rule), rule.version)


def delete_neighbour(line: str) -> Change:
    """Delete a permanent neighbour."""

    def after(kernel: Kernel) -> Kernel:
        return _with(kernel, neighbours={key: each for key, each in kernel.own.neighbours.items() if each != line})

    entry = (*line.split()[:3], "lladdr", word_after(line, "lladdr"))
    return Change(("ip", "neigh", "del", *entry), ("ip", "neigh", "replace", *entry), after, f"neighbour {line}")


def delete_qdisc(line: str) -> Change:
    """Delete the root qdisc of an interface, so that the default one returns."""
    words, place = line.split(), ("dev", word_after(line, "dev"), "root")
    settings = [each.removesuffix("p").removesuffix("b") for each in words[8 if "refcnt" in words else 6 :]]

    def after(kernel: Kernel) -> Kernel:
        return replace(kernel, qdiscs=tuple(each for each in kernel.qdiscs if each != line))

    return Change(("tc", "qdisc", "del", *place), ("tc", "qdisc", "add", *place, words[1], *settings), after, line)


def set_sysctl(path: str, new: str, old: str) -> Change:
    """Set a sysctl. The switch for all forwarding also sets that of each interface."""

    def after(kernel: Kernel) -> Kernel:
        also = [key for key in kernel.sysctls if path.endswith("ip_forward") and "ipv4" in key and "forward" in key]
        return replace(kernel, sysctls={**kernel.sysctls, **dict.fromkeys((path, *also), new)})

    return Change(("sysctl", "-w", f"{path}={new}"), ("sysctl", "-w", f"{path}={old}"), after, f"{path}={old}")
