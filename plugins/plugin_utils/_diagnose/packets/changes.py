"""The changes that a repair can make in a kernel, each with its undo and its effect on the dump."""

from __future__ import annotations

import shlex
import zlib
from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Any

from ..._inspect.packets.ip_text import Address, Link, Route, RouteRule, network_of, read_route, version_of, word_after
from ..._inspect.packets.netfilter import Act, Chain, Match, Rule, match
from ..._inspect.packets.packets import Kernel
from .trip import Change

__all__ = [
    "accept",
    "add_address",
    "add_bridge",
    "add_route",
    "add_route_rule",
    "delete_address",
    "delete_neighbour",
    "delete_qdisc",
    "delete_route",
    "delete_route_rule",
    "delete_rule",
    "set_link",
    "set_sysctl",
]

_OPTIONS = {"saddr": "-s", "daddr": "-d", "protocol": "-p", "sport": "--sport", "dport": "--dport"}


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


def _spliced(chain: Chain, first: int, end: int, *rules: Rule) -> Callable[[Kernel], Kernel]:
    def changed(each: Chain) -> Chain:
        return replace(each, rules=(*each.rules[:first], *rules, *each.rules[end:])) if each.key == chain.key else each

    return lambda kernel: replace(kernel, chains=tuple(map(changed, kernel.chains)))


def _inserting(chain: Chain, at: int, text: str, before: tuple[Rule, ...]) -> tuple[str, ...]:
    """Return the command that puts a rule at an index, before the given rules."""
    if chain.tool != "nft":
        place = ("-I", chain.name, str(at + 1)) if before else ("-A", chain.name)
        return (chain.tool, "-w", "-t", chain.table, *place, *_words(text))
    if handle := next((each.handle for each in before if each.handle), 0):
        return ("nft", "insert", "rule", *chain.key[1:], "position", str(handle), text)
    return ("nft", "add", "rule", *chain.key[1:], text)


def _words(text: str) -> list[str]:
    return shlex.split(text.replace("\\'", "'"))  # iptables-save escapes an apostrophe inside double quotes


def delete_rule(chain: Chain, at: int) -> Change:
    """Delete a rule of iptables or nftables."""
    rule, rest = chain.rules[at], chain.rules[at + 1 :]
    do: tuple[str, ...] = ("nft", "delete", "rule", *chain.key[1:], "handle", str(rule.handle))
    if chain.tool != "nft":
        do = (chain.tool, "-w", "-t", chain.table, "-D", chain.name, *_words(rule.text))
    after = _spliced(chain, at, at + 1)
    return Change(do, _inserting(chain, at, rule.text, rest), after, f"{chain.table} {chain.name}: {rule.text}")


def accept(chain: Chain, at: int, scope: Mapping[str, tuple[str, ...]]) -> Change:
    """Insert a rule that accepts the packets whose fields have these values."""
    steps: tuple[Match | Act, ...] = (*(match(name, *values) for name, values in scope.items()), Act("accept"))
    undo: tuple[str, ...]
    if chain.tool == "nft":
        ip = "ip6" if version_of(scope["saddr"][0]) == 6 else "ip"
        heads = {"saddr": f"{ip} saddr", "daddr": f"{ip} daddr", "state": "ct state", "protocol": "meta l4proto"}
        heads |= {name: f"{scope['protocol'][0]} {name}" for name in scope if name.endswith("port")}
        text = " ".join(f"{heads[name]} {{ {', '.join(values)} }}" for name, values in scope.items())
        comment = f"kuberevive-{zlib.crc32(text.encode()):08x}"
        text, undo, count = f'{text} accept comment "{comment}"', ("nft-delete", *chain.key[1:], comment), 1
    else:
        text = " ".join(f"{_OPTIONS.get(name, '-m conntrack --ctstate')} {','.join(it)}" for name, it in scope.items())
        text += " -m comment --comment kuberevive -j ACCEPT"
        undo = (chain.tool, "-w", "-t", chain.table, "-D", chain.name, *text.split())
        count = len(scope["saddr"]) * len(scope["daddr"])  # iptables makes a rule for each pair
    rules = [Rule(text, lambda: steps)] * count
    return Change(_inserting(chain, at, text, chain.rules[at:]), undo, _spliced(chain, at, at, *rules))
