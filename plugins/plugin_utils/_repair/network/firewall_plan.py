"""Repair firewall_open: when it is possible and what it would change."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ..._diagnose.network.connections import failed_ports
from ..._diagnose.packets.kernel_hops import world_of
from ..._diagnose.packets.needs import addresses_of, node_ports, plugin_ports
from ..._diagnose.packets.openings import Opening, Openings, judge_openings
from ..._inspect.packets.ip_text import version_of
from ..._inspect.packets.netfilter import without_counters
from ...model import Cluster, Finding, Node
from ..binding import hunks_of
from ..registry import Case, Planned, Refuse, StepKind, Undoing

__all__: list[str] = []

_CONSENT = "network.open_ports"


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    kernel, own = world_of(cluster).kernels.get(node.name), addresses_of(node)
    # A bridge may have the same address on each node.
    wanted = sorted({each for each in _wanted(node, cluster) if each.source not in own})
    if not wanted:
        raise Refuse("the nodes have no IPv4 addresses: open the ports by hand")
    failed = set(_failed(node, cluster)) & set(wanted)
    unread = ("those that could not be read: the new rules come before all others",)
    judged = judge_openings(kernel, wanted, failed) if kernel else Openings(tuple(wanted), unread, ())
    if not set(judged.opened) & (failed or set(wanted)):
        raise Refuse(f"change this rule yourself, because it is meant to keep nodes out: {'; '.join(judged.kept)}")
    ports = sorted({each.port for each in judged.opened if each.protocol == "tcp"})
    tunnels = sorted({each.port for each in judged.opened if each.protocol == "udp"})
    sources = sorted({each.source for each in judged.opened})
    title = f"open ports {', '.join(map(str, ports))} of {node.name} for the nodes of the cluster"
    if tunnels:
        title += f", and UDP port {', '.join(map(str, tunnels))} of the pods' tunnel"
    if ("4", "") in plugin_ports(cluster):
        title += "; Calico also needs IP protocol 4, which this does not open"
    if findings and _CONSENT not in cluster.allow:
        diff = tuple(_diff(node, judged))
        raise Refuse(f"{title}: this needs consent", _CONSENT, diff=diff, covers=hunks_of(map(without_counters, diff)))
    closed = set(_each(sources, "tcp", ports)).union(_each(sources, "udp", tunnels)).difference(judged.opened)
    more = {"tunnels": tunnels, "closed": [f"{each.source}/{each.protocol}:{each.port}" for each in sorted(closed)]}
    return Planned(title, {"ports": ports, "sources": sources}, sh={name: it for name, it in more.items() if it})


def _diff(node: Node, judged: Openings) -> Iterator[str]:
    yield f"{node.name}: firewall"
    for protocol, port in sorted({(each.protocol, each.port) for each in judged.opened}):
        sources = (each.source for each in judged.opened if (each.protocol, each.port) == (protocol, port))
        yield f"+ accept {protocol.upper()} port {port} from {', '.join(sources)}"
    yield from (f"these packets then skip: {each}" for each in judged.skipped)
    yield from (f"stays in force, also for the nodes: {each}" for each in judged.kept)


def _each(sources: Iterable[str], protocol: str, ports: Iterable[int]) -> list[Opening]:
    listed = list(ports)
    return [Opening(source, protocol, port) for source in sources for port in listed]


def _wanted(node: Node, cluster: Cluster) -> Iterator[Opening]:
    """Yield all that the nodes need of this node: a firewall that closed one port has closed the others, too."""
    for other in (each for each in cluster.hosts if each is not node):
        for sources, (protocol, port) in node_ports(cluster, other, node):
            yield from _each(_ipv4(sources), protocol, [int(port)] if port else [])


def _failed(node: Node, cluster: Cluster) -> Iterator[Opening]:
    """Yield the connections that the findings name."""
    for each in failed_ports(cluster, node.name):
        yield from _each(_ipv4(addresses_of(cluster.node(each.by))), "tcp", [each.to.port])


def _ipv4(addresses: Iterable[str]) -> list[str]:
    return [each for each in addresses if version_of(each) == 4]


StepKind(
    "firewall_open",
    "host",
    5,
    _plan,
    answers=(Case("network.blocked", consent=_CONSENT), Case("network.kubelet_blocked", consent=_CONSENT)),
    precheck="firewall_open.sh",
    limit=900,
    undo=Undoing("never", "close the ports with the tool of the firewall: the journal lists them"),
    doc="""Open the ports of Kubernetes on a node for the nodes of the cluster.

Adds rules that accept connections from the control plane to etcd, from the nodes to kube-apiserver and the kubelet, and
from their load balancer to kube-apiserver. It uses firewalld, ufw, iptables or nftables, whichever is in charge, now
and after a reboot. The ports of the network plugin are opened, too: those of its tunnel, of BGP and of Typha.

The question lists each rule that these packets would skip. A port stays closed to a node if a rule that has not caused
the finding singles it out, if a comment marks the rule as deliberate, or if fail2ban or its like manages the rule.

With nftables, the rules come first in each chain that refuses connections. They are added again after a reboot if
nftables.service loads the file that creates the chain; otherwise the result says so.

Nothing is removed, flushed or turned off. If none of them closes ports on this node, no consent is asked for.
Unless one of the failed connections is made within a minute, the new rules are removed again.
""",
).register()
