"""Repair firewall_open: when it is possible and what it would change."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Iterator

from ..._diagnose.network.connections import blocked, kubelets_tried
from ..._diagnose.packets.kernel_hops import INNER, world_of
from ..._diagnose.packets.openings import Opening, Openings, judge_openings
from ..._diagnose.packets.walk import overlays
from ..._inspect.network.connections import KUBELET_PORT
from ...model import Cluster, Finding, Node
from ..registry import Case, Planned, Refuse, StepKind, Undoing

__all__: list[str] = []

_CONSENT = "network.open_ports"


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    kernel, own = world_of(cluster).kernels.get(node.name), list(_addresses(node))
    tunnels = sorted(set(overlays(kernel).values())) if kernel else []
    # A bridge may have the same address on each node.
    wanted = sorted({each for each in _wanted(node, cluster, tunnels) if each.source not in own})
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
    if kernel and any(each.device == "tunl0" for each in kernel.own.addresses):
        title += "; Calico also needs IP protocol 4 and TCP port 179, which this does not open"
    if findings and _CONSENT not in cluster.allow:
        raise Refuse(f"{title}: this needs consent", _CONSENT, diff=tuple(_diff(node, judged)))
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


def _wanted(node: Node, cluster: Cluster, tunnels: list[int]) -> Iterator[Opening]:
    """Yield all that the cluster needs of this node: a firewall that closed one port has closed the others, too.

    Every node may need a kubelet, for a pod such as metrics-server. A worker has no use for etcd.
    """
    urls = (*node.etcd.peer_urls, *node.etcd.client_urls) if node.etcd is not None else ()
    of_etcd = {int(port) for url in urls if (port := url.rstrip("/").rpartition(":")[2]).isdigit()}
    of_api = [node.apiserver.port] if node.is_master and node.apiserver is not None else []
    clients = {each.name for each in (*cluster.masters, *cluster.etcd_hosts)}
    for other in (each for each in cluster.hosts if each is not node):
        addresses = list(_addresses(other))
        yield from _each(addresses, "tcp", (KUBELET_PORT, *of_api, *(of_etcd if other.name in clients else ())))
        yield from _each(addresses, "udp", tunnels)
        yield from _each(_endpoint(other), "tcp", of_api)


def _failed(node: Node, cluster: Cluster) -> Iterator[Opening]:
    """Yield the connections that the findings name."""
    for each in filter(None, (*blocked(cluster).get(node.name, ()), kubelets_tried(cluster).get(node.name))):
        yield from _each(_addresses(cluster.node(each.by)), "tcp", [each.to.port])


def _addresses(node: Node) -> Iterator[str]:
    """Return the IPv4 addresses from which the node connects, without virtual IPs and those of containers' bridges.

    The SSH address is only a fallback, because it may be a gateway for other machines, too.
    """
    kubelet = node.kubelet
    if kubelet is None or not kubelet.addresses:
        return _ipv4(node.login)
    outer = (address for device, address in kubelet.addresses if not INNER.match(device))
    return _ipv4(*(address for address in outer if address not in kubelet.floating))


def _endpoint(node: Node) -> Iterator[str]:
    """Return the IPv4 address that the kubelet connects to: a load balancer there must reach the API servers, too."""
    kubelet = node.kubelet
    if kubelet is None:
        return _ipv4()
    if kubelet.endpoint is not None:
        return _ipv4(kubelet.endpoint.address)
    return _ipv4(kubelet.kubeconfig_server.partition("//")[2].rpartition(":")[0])


def _ipv4(*found: str) -> Iterator[str]:
    """Yield those of the strings that are IPv4 addresses, except loopback addresses."""
    for each in found:
        try:
            address = ipaddress.ip_address(each)
        except ValueError:
            continue
        if address.version == 4 and not address.is_loopback:
            yield str(address)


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
and after a reboot. The UDP port of the network plugin's VXLAN or Geneve tunnel is opened, too.

The question lists each rule that these packets would skip. A port stays closed to a node if a rule that has not caused
the finding singles it out, if a comment marks the rule as deliberate, or if fail2ban or its like manages the rule.

With nftables, the rules come first in each chain that refuses connections. They are added again after a reboot if
nftables.service loads the file that creates the chain; otherwise the result says so.

Nothing is removed, flushed or turned off. If none of them closes ports on this node, no consent is asked for.
Unless one of the failed connections is made within a minute, the new rules are removed again.
""",
).register()
