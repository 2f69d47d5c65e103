"""Repair firewall_allow: when it is possible and what it would change."""

from __future__ import annotations

import shlex
from collections.abc import Iterator
from typing import TypedDict

from ..._diagnose.network.connections import failed_ports
from ..._diagnose.network.hops import Path
from ..._diagnose.network.paths import broken_at
from ..._diagnose.packets.kernel_hops import world_of
from ..._diagnose.packets.managers import Gates, judge_needs
from ..._diagnose.packets.needs import addresses_of, caveats, needs_of
from ..._diagnose.packets.trip import LOST
from ..._inspect.packets.ip_text import is_within
from ..._inspect.packets.netfilter import without_counters
from ...model import Cluster, Finding, Node, once
from ..binding import hunks_of
from ..registry import Case, Planned, Refuse, StepKind, Undoing
from .firewall_commands import Commands, commands_for

__all__ = ["SCRIPTS", "FirewallAllowArgs"]

SCRIPTS = "firewall_allow.sh"
_CONSENT = "network.open_firewall"
_OF_PORTS = ("network.blocked", "network.kubelet_blocked")


class FirewallAllowArgs(TypedDict):
    """The arguments of a step."""

    # The byte 037 separates the words of each.
    commands: list[str]
    # What proves the repair: a blocked port of the node; else host, client and server of a node's failed connections;
    # else the functions that pods lack.
    has_ports: bool
    connections: list[list[str]]
    functions: list[str]
    caveats: list[str]


@once
def _gates(cluster: Cluster, host: str) -> Gates:
    kernel, facts = world_of(cluster).kernels.get(host), cluster.node(host).host
    if kernel is None:
        return Gates()
    has_nftables = facts is not None and any((u.name, u.active) == ("nftables", "active") for u in facts.units)
    return judge_needs(kernel, needs_of(cluster, host), has_nftables)


def _commands(cluster: Cluster, host: str) -> list[tuple[str, Commands]]:
    """Return the commands for each gate, after the name of its manager."""
    kernel, due = world_of(cluster).kernels[host], _gates(cluster, host).due
    return [(gate.manager, commands_for(kernel, gate, needs)) for gate, needs in due.items()]


def _has_ports(cluster: Cluster, host: str) -> bool:
    """Tell whether a default refuses one of the connections that other nodes have tried in vain."""
    refused = [need for needs in _gates(cluster, host).defaults.values() for need in needs if need.hook == "input"]
    return any(
        need.port == str(failed.to.port) and is_within(address, need.source)
        for failed in failed_ports(cluster, host)
        for address in addresses_of(cluster.node(failed.by))
        for need in refused
    )


def _stopped(cluster: Cluster, host: str, *codes: str) -> list[Path]:
    """Return the followed connections that end at such a default, and belong to findings with these codes."""
    defaults = _gates(cluster, host).defaults
    found = (each for code in codes for each in broken_at(cluster, host, code))
    return [path for path, hop in found if hop.origin.partition("; ")[0] in defaults]


def _is_due(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """Tell whether the defaults of a manager cause the finding. An older consent that is given alone still decides."""
    managers = {each.manager for each in _gates(cluster, node.name).due}
    is_of_ports = finding.code in _OF_PORTS
    if is_of_ports:
        has_older = "network.open_ports" in cluster.allow
    else:  # packet_path leaves firewalld and ufw alone
        has_older = "network.open_path" in cluster.allow and managers == {"nftables"}
    is_caused = bool(_stopped(cluster, node.name, finding.code)) or (is_of_ports and _has_ports(cluster, node.name))
    return is_caused and (_CONSENT in cluster.allow or not has_older)


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[FirewallAllowArgs]:
    gates = _gates(cluster, node.name)
    if not gates.defaults:
        raise Refuse("no default of firewalld, ufw or nftables.service was seen to refuse what the cluster needs")
    commands = _commands(cluster, node.name)
    notes = [note for __, each in commands for note in each.notes]
    refused_hooks = {need.hook for needs in gates.defaults.values() for need in needs}
    if not all(each.lines for __, each in commands) and "input" not in refused_hooks:
        raise Refuse("; ".join(notes))
    told = [
        *caveats(cluster, node.name),
        *(f"stays in force, as a rule of the site: {each}" for each in sorted(gates.kept)),
    ]
    if "forward" in refused_hooks:
        told.append(
            "the firewall still keeps pods from other ports of the nodes, and from other machines except for DNS"
        )
    names = " and ".join(dict.fromkeys(manager for manager, __ in commands))
    title = f"allow what the cluster needs in {names} on {node.name}"
    if _CONSENT not in cluster.allow:
        diff = [line for manager, each in commands for line in _diff(f"{node.name}: {manager}", each)]
        shown = (*diff, *dict.fromkeys(notes), *told)
        raise Refuse(f"this would {title}", _CONSENT, diff=shown, covers=hunks_of(map(without_counters, shown)))
    failed = [path.connection for path in _stopped(cluster, node.name, *_OF_PORTS, LOST)]
    args = FirewallAllowArgs(
        commands=["\x1f".join(line) for __, each in commands for line in each.lines],
        has_ports=_has_ports(cluster, node.name),
        connections=[[each.host, each.client, each.server] for each in failed if each.client != "pod"],
        functions=sorted({each.function for each in failed if each.client == "pod"}),
        caveats=[*dict.fromkeys(notes), *told],
    )
    return Planned(title, args, _CONSENT)


def _diff(head: str, commands: Commands) -> Iterator[str]:
    """Yield the commands as a shell takes them, with a line for each rich rule."""
    if commands.lines:
        yield head
    for words in commands.lines:
        rules = [f"  {shlex.quote(each)}" for each in words if each.startswith("--add-rich-rule=")]
        lines = [shlex.join(words[: len(words) - len(rules)]), *rules]
        yield from (f"+ {line} \\" for line in lines[:-1])
        yield f"+ {lines[-1]}"


StepKind[FirewallAllowArgs](
    "firewall_allow",
    "host",
    4,
    _plan,
    answers=tuple(Case(code, when=_is_due, consent=_CONSENT, asks=_is_due) for code in (*_OF_PORTS, LOST)),
    precheck=SCRIPTS,
    limit=900,
    is_partial=True,
    undo=Undoing("if_named", "the firewall would refuse the cluster's packets again"),
    doc="""Allow what the cluster needs in firewalld, ufw or nftables.service.

Adds rules for the ports of Kubernetes and of the network plugin between the nodes, and for pods to pods, the API
servers and DNS. With IPVS, also for pods to all Services, and for the NodePorts. Pods get no other port of a node.
The rules hold now, and after a reload or a reboot. The question shows each command.

Only the manager's defaults are overruled: a rule of the site that refuses such packets stays in force, and is named.
Unless a failed connection is made then, the new rules are removed again.

Needs the consent C(network.open_firewall), and the rules of the node as the playbooks read them.
""",
).register()
