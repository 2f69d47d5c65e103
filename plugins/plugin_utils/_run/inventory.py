"""Discover a cluster's machines from what its nodes report, and write the inventory that lists them. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from typing import Any
from urllib.parse import urlsplit

import yaml

from .._diagnose.views.etcd_servers import uses_others
from .._diagnose.views.leases import names_of
from .._inspect.text.flags import initial_members
from ..codec import for_yaml
from ..model import Node

__all__ = ["Machine", "inventory", "machines"]

_NUMBER = re.compile(r"(\d+)")


@dataclass(frozen=True)
class Machine:
    """A node of the cluster."""

    name: str
    # The address at which the machine was or can be reached.
    address: str
    is_master: bool
    is_inspected: bool = False
    # Why the machine did not answer, or empty.
    why: str = ""
    has_etcd: bool = False
    # Whether the machine is a Kubernetes node.
    is_node: bool = True


def machines(inspected: Collection[Node], stored: Collection[str]) -> tuple[Machine, ...]:
    """Return the inspected machines, whose inventory names are addresses, and all others that they know of.

    `stored` comes from an etcd database, for when no API server responds: members as name=url, other nodes by address.
    """
    external = _external(inspected)
    found: dict[str, Machine] = {}
    others: dict[str, str] = {}  # any address of a machine -> the address at which it was inspected
    for node in inspected:
        for __, address in ((node.name, node.name), *(node.kubelet.addresses if node.kubelet else ())):
            if node.reachable:
                others.setdefault(address, node.name)
    for node in inspected:
        if others.get(node.name, node.name) != node.name:  # etcd may use another network than the kubelet
            continue
        name = names_of(node)[0] if node.reachable else node.name
        name = node.host.hostname or name if node.is_etcd_only and node.host else name
        has_etcd = bool(node.etcd and node.etcd.present)
        master = bool(node.apiserver and node.apiserver.present) or (has_etcd and node.name not in external)
        found[node.name] = Machine(
            name, node.name, master and not node.is_etcd_only, True, node.why, has_etcd, not node.is_etcd_only
        )
    answered = {each.name: place for place, each in found.items() if not each.why}
    for name, address, master in _named(inspected, stored):
        place = others.get(address) or answered.get(name, address)  # it may have been reached by its name
        known = found.get(place)
        if known is None:
            found[place] = Machine(name, place, master)
        elif known.why:  # other nodes know the name of an unreachable one
            found[place] = replace(known, name=name or known.name, is_master=known.is_master or master)
    nodes = {
        address
        for node in inspected
        if node.controllers
        for each in node.controllers.nodes
        for address in each.addresses
    }
    for address in sorted(external):
        place = others.get(address, address)
        known = found.get(place) or Machine(address, place, False)
        if known.why or not known.is_inspected:
            found[place] = replace(known, is_master=False, has_etcd=True, is_node=address in nodes)
    return tuple(sorted(found.values(), key=lambda each: (not each.is_master, _natural(each.name))))


def _external(inspected: Collection[Node]) -> set[str]:
    """Return the hosts in --etcd-servers of the API servers that have no local etcd member."""
    apis = (node.apiserver for node in inspected if uses_others(node))
    return {host for api in apis if api is not None for host in map(_host, api.etcd_servers) if host}


def _named(inspected: Collection[Node], stored: Collection[str]) -> list[tuple[str, str, bool]]:
    """Return (name, address, is control plane) for each machine that a source mentions, the best source first."""
    named: list[tuple[str, str, bool]] = []
    for node in inspected:
        for each in node.controllers.nodes if node.controllers else ():
            master = bool({"control-plane", "master"} & set(each.roles.split(",")))
            named += [(each.name, address, master) for address in each.addresses[:1]]
    for node in inspected:
        if node.etcd is None:
            continue
        listed = node.etcd.known_members
        named += [(m.name, host, True) for m in listed for url in m.peer_urls if (host := _host(url))]
        named += [
            (name, host, True) for name, url in initial_members(node.etcd.initial_cluster) if (host := _host(url))
        ]
    named += [(name, _host(url), True) for name, url in initial_members(stored) if url]
    named += [("", address, False) for address in stored if "=" not in address]
    return [(name or address, address, master) for name, address, master in named if address]


def _host(url: str) -> str:
    try:
        return urlsplit(url).hostname or ""
    except ValueError:
        return ""


def inventory(found: Collection[Machine], variables: Mapping[str, Any], notes: Collection[str]) -> str:
    """Render the inventory as YAML, with login `variables` for all hosts and `notes` as comments on top."""
    lines = ["---", *(f"# {note}" for note in notes), "all:"]
    if variables:
        lines += ["  vars:", *(f"    {line}" for line in _yaml(variables))]
    lines.append("  children:")
    groups = {"masters": [each for each in found if each.is_master]}
    groups["workers"] = [each for each in found if each.is_node and not each.is_master]
    if any(each.has_etcd and not each.is_master for each in found):
        groups["etcd"] = [each for each in found if each.has_etcd]
    for group, own in groups.items():
        lines += [f"    {group}:", "      hosts:"]
        for each in own:
            (line,) = _yaml({each.name: {"ansible_host": each.address}}, flow=True)
            why = f" # it did not answer: {' '.join(each.why.split())}" if each.why else ""
            lines.append(f"        {line}{why}")
        if not own:
            lines[-1] += " {}"
    return "\n".join(lines) + "\n"


def _yaml(data: Mapping[str, Any], *, flow: bool = False) -> list[str]:
    text: str = yaml.safe_dump(
        for_yaml(dict(data)), default_flow_style=None if flow else False, width=10_000, sort_keys=False
    )
    return text.splitlines()


def _natural(name: str) -> list[tuple[int, str]]:
    """Return a sort key that puts node2 before node10."""
    return [(int(part), "") if part.isdigit() else (0, part) for part in _NUMBER.split(name)]
