"""Repair firewall_allow: when it is possible and what it would change."""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import partial
from typing import TypedDict

from ..._diagnose.accepted import marked
from ..._diagnose.common.grouping import grouped
from ..._diagnose.network.hops import Path
from ..._diagnose.packets.kernel_hops import world_of
from ..._diagnose.packets.managers import Gates, evaluate_needs
from ..._diagnose.packets.needs import addresses_of, caveats, needs_of, plugin_ports, port_needs
from ..._diagnose.packets.openings import Openings, evaluate_openings
from ..._diagnose.packets.trip import LOST
from ..._diagnose.paths.paths import broken_at
from ..._diagnose.views.connections import blocked, failed_ports, kubelets_tried
from ..._inspect.packets.ip_text import is_within
from ..._inspect.packets.netfilter import without_counters
from ...model import Cluster, Finding, Node, once
from ..binding import hunks_of
from ..file_change import FileChange
from ..registry import Case, Planned, Refuse, StepKind, Undoing
from .firewall_commands import Commands, commands_for, first_commands

__all__ = ["SCRIPTS", "FirewallAllowArgs"]

SCRIPTS = "firewall_allow.sh"
_KIND = "firewall_allow"
# The consents. The first overrules a manager's defaults for all needs, the second any rule for the ports of the nodes.
_DEFAULTS, _PORTS = "network.open_firewall", "network.open_ports"
_OF_PORTS = ("network.blocked", "network.kubelet_blocked")


class FirewallAllowArgs(TypedDict):
    """The arguments of a step."""

    # The byte 037 separates the words of each.
    commands: list[str]
    # Such commands for every tool, which open ports before all rules: see first_commands.
    first: list[str]
    # What proves the repair: a blocked port of the node; else host, client and server of a node's failed connections;
    # else the health tests that fail for pods.
    has_ports: bool
    connections: list[list[str]]
    functions: list[str]
    caveats: list[str]


@dataclass(frozen=True)
class _Rules:
    """The new rules that one consent covers."""

    title: str = ""
    commands: tuple[tuple[str, ...], ...] = ()
    diff: tuple[str, ...] = ()
    caveats: tuple[str, ...] = ()
    # Why there are none.
    obstacle: str = ""


@once
def _gates(cluster: Cluster, host: str) -> Gates:
    kernel, facts = world_of(cluster).kernels.get(host), cluster.node(host).host
    if kernel is None:
        return Gates()
    has_nftables = facts is not None and any((u.name, u.active) == ("nftables", "active") for u in facts.units)
    return evaluate_needs(kernel, needs_of(cluster, host), has_nftables)


def _default_closes_port(cluster: Cluster, host: str) -> bool:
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


def _consent_for(cluster: Cluster, host: str, code: str) -> str:
    """Return the consent whose rules repair the finding, or "". A narrower consent that is given alone decides."""
    if code in _OF_PORTS:
        is_default = bool(_stopped(cluster, host, code)) or _default_closes_port(cluster, host)
        return _DEFAULTS if is_default and (_DEFAULTS in cluster.allow or _PORTS not in cluster.allow) else _PORTS
    # packet_path leaves firewalld and ufw alone.
    is_of_path = "network.open_path" in cluster.allow and {g.manager for g in _gates(cluster, host).due} == {"nftables"}
    return _DEFAULTS if _stopped(cluster, host, code) and (_DEFAULTS in cluster.allow or not is_of_path) else ""


def _open_codes(cluster: Cluster, host: str) -> Iterator[str]:
    """Yield the codes of the node's findings that wait for a repair. A site may accept the closed port of a kubelet."""
    of_kubelet = Finding("network.kubelet_blocked", host, "warning", "")
    if host in blocked(cluster):
        yield "network.blocked"
    if kubelets_tried(cluster).get(host) and not marked([of_kubelet], cluster)[0].accepted:
        yield of_kubelet.code
    if _stopped(cluster, host, LOST):
        yield LOST


def _is_due(consent: str, finding: Finding, node: Node, cluster: Cluster) -> bool:
    """Tell whether this consent's rules repair the finding now.

    A node has one step. If its findings need both consents, rules that are possible and allowed do not wait for others.
    """
    host = node.name
    if _consent_for(cluster, host, finding.code) != consent:
        return False
    others = {_consent_for(cluster, host, code) for code in _open_codes(cluster, host)} - {"", consent}
    has_failed = cluster.attempts.get((_KIND, host)) in ("failed", "refused")

    def readiness(name: str) -> tuple[bool, bool]:
        return not _RULES[name](cluster, host).obstacle, name in cluster.allow and not has_failed

    return all(readiness(consent) >= readiness(other) for other in others)


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[FirewallAllowArgs]:
    consents = sorted({finding.consent for finding in findings} or {_DEFAULTS})
    rules = {name: _RULES[name](cluster, node.name) for name in consents}
    if obstacles := [own.obstacle for own in rules.values() if own.obstacle]:
        raise Refuse("; ".join(obstacles))
    title = ", and ".join(own.title for own in rules.values())
    if missing := [name for name in consents if name not in cluster.allow]:
        shown = tuple(line for name in missing for line in (*rules[name].diff, *rules[name].caveats))
        covers = hunks_of(map(without_counters, shown))
        raise Refuse(f"this would {title}", " ".join(missing), diff=shown, covers=covers)
    failed = [path.connection for path in _stopped(cluster, node.name, *_OF_PORTS, LOST)]
    args = FirewallAllowArgs(
        commands=_rows(rules.get(_DEFAULTS, _Rules()).commands),
        first=_rows(rules.get(_PORTS, _Rules()).commands),
        has_ports=_PORTS in rules or _default_closes_port(cluster, node.name),
        connections=[[each.host, each.client, each.server] for each in failed if each.client != "pod"],
        functions=sorted({each.function for each in failed if each.client == "pod"}),
        caveats=[line for own in rules.values() for line in own.caveats],
    )
    return Planned(title, args, " ".join(consents))


def _rows(commands: Iterable[Iterable[str]]) -> list[str]:
    return ["\x1f".join(words) for words in commands]


@once
def _before_defaults(cluster: Cluster, host: str) -> _Rules:
    """Accept all needs where a manager would refuse them by default."""
    gates = _gates(cluster, host)
    if not gates.defaults:
        return _Rules(obstacle="no default of firewalld, ufw or nftables.service was seen to refuse the cluster")
    kernel = world_of(cluster).kernels[host]
    written = [(gate.manager, commands_for(kernel, gate, needs)) for gate, needs in gates.due.items()]
    told = list(dict.fromkeys(note for __, commands in written for note in commands.notes))
    refused_hooks = {need.hook for needs in gates.defaults.values() for need in needs}
    if not all(commands.lines for __, commands in written) and "input" not in refused_hooks:
        return _Rules(obstacle="; ".join(told))
    told += (*caveats(cluster, host), *(f"stays in force, as a rule of the site: {r}" for r in sorted(gates.kept)))
    if "forward" in refused_hooks:
        told.append(
            "the firewall still keeps pods from other ports of the nodes, and from other machines except for DNS"
        )
    return _Rules(
        f"allow what the cluster needs in {' and '.join(dict(written))} on {host}",
        tuple(words for __, commands in written for words in commands.lines),
        tuple(line for manager, commands in written for line in _diff(f"{host}: {manager}", commands)),
        tuple(told),
    )


@once
def _before_all_rules(cluster: Cluster, host: str) -> _Rules:
    """Accept all ports that the nodes need: a firewall that has closed one of them has closed the others, too."""
    kernel, wanted = world_of(cluster).kernels.get(host), port_needs(cluster, cluster.node(host))
    if not wanted:
        return _Rules(obstacle="the nodes have no IPv4 addresses: open the ports by hand")
    tried = {(at, str(f.to.port)) for f in failed_ports(cluster, host) for at in addresses_of(cluster.node(f.by))}
    failed = {need for need in wanted if need.protocol == "tcp" and (need.source, need.port) in tried}
    judged = evaluate_openings(kernel, wanted, failed) if kernel else Openings(tuple(wanted), (), ())
    if not set(judged.opened) & (failed or set(wanted)):
        kept = "; ".join(judged.kept)
        return _Rules(obstacle=f"change this rule yourself, because it is meant to keep nodes out: {kept}")
    sources = sorted(grouped(((need.protocol, int(need.port)), need.source) for need in judged.opened).items())
    ports = grouped((protocol, str(port)) for (protocol, port), __ in sources)
    title = f"open ports {', '.join(ports.get('tcp', ()))} of {host} for the nodes of the cluster"
    if "udp" in ports:
        title += f", and UDP port {', '.join(ports['udp'])} of the pods' tunnel"
    if ("4", "") in plugin_ports(cluster):
        title += "; Calico also needs IP protocol 4, which this does not open"
    unread = ["those that could not be read: the new rules come before all others"] if not kernel or kernel.gaps else []
    diff = (
        f"{host}: firewall",
        *(f"+ accept {protocol.upper()} port {port} from {', '.join(its)}" for (protocol, port), its in sources),
        *(f"these packets then skip: {rule}" for rule in (*judged.skipped, *unread)),
    )
    told = tuple(f"stays in force, also for the nodes: {rule}" for rule in judged.kept)
    return _Rules(title, first_commands(judged.opened), diff, told)


_RULES = {_DEFAULTS: _before_defaults, _PORTS: _before_all_rules}


def _diff(head: str, commands: Commands) -> Iterator[str]:
    """Yield the commands as a shell takes them, with a line for each rich rule."""
    if commands.lines:
        yield head
    for words in commands.lines:
        rules = [f"  {shlex.quote(each)}" for each in words if each.startswith("--add-rich-rule=")]
        lines = [shlex.join(words[: len(words) - len(rules)]), *rules]
        yield from (f"+ {line} \\" for line in lines[:-1])
        yield f"+ {lines[-1]}"


def _files(args: FirewallAllowArgs) -> Iterator[FileChange]:
    yield FileChange(
        "", "gets the new rules, if it belongs to the firewall in charge", finder=("kr_files_of_firewalls",)
    )


StepKind[FirewallAllowArgs](
    "firewall_allow",
    "host",
    4,
    _plan,
    answers=tuple(
        Case(code, when=partial(_is_due, consent), consent=consent, asks=partial(_is_due, consent))
        for consent, codes in ((_DEFAULTS, (*_OF_PORTS, LOST)), (_PORTS, _OF_PORTS))
        for code in codes
    ),
    apply="firewall_allow_apply.py",
    precheck=SCRIPTS,
    limit=900,
    is_partial=True,
    files=_files,
    undo=Undoing("if_named", "the firewall would refuse the cluster's packets again"),
    doc="""Allow what the cluster needs in firewalld, ufw, nftables or iptables.

With the consent C(network.open_firewall), overrules the defaults of firewalld, ufw or nftables.service. Adds rules for
the ports of Kubernetes and of the network plugin between the nodes, and for pods to pods, the API servers and DNS. With
IPVS, also for pods to all Services, and for the NodePorts. Pods get no other port of a node. The question shows each
command. A rule of the site that refuses such packets stays in force, and is named.

With C(network.open_ports), only opens the ports between the nodes, for IPv4, but in any firewall and before all its
rules. The question lists each rule that these packets would skip, or says that the rules could not be read. A port
stays closed to a node if a rule that has not caused the finding singles it out, if a comment marks the rule as
deliberate, or if fail2ban or its like manages the rule. If no firewall closes ports on the node, nothing is asked.

The rules hold now, and after a reload or a reboot unless the result says otherwise. Nothing is removed, flushed or
turned off. Unless a failed connection is made then, the new rules are removed again.
""",
).register()
