"""Repair firewall_open: when it is possible and what it would change."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator

from ..._diagnose.packets.kernel_hops import world_of
from ..._diagnose.packets.walk import overlays
from ..._inspect.network.connections import KUBELET_PORT
from ...model import Cluster, Finding, Node
from ..registry import Case, Planned, Refuse, StepKind, Undoing

__all__: list[str] = []

_CONSENT = "network.open_ports"


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    ports = sorted(_ports(node))
    found = {a for other in cluster.hosts if other is not node for a in (*_addresses(other), *_endpoint(other))}
    sources = sorted(found - set(_addresses(node)))  # a bridge may have the same address on each node
    if not sources:
        raise Refuse("the nodes have no IPv4 addresses: open the ports by hand")
    title = f"open ports {', '.join(map(str, ports))} of {node.name} for the nodes of the cluster"
    kernel = world_of(cluster).kernels.get(node.name)
    tunnels = sorted(set(overlays(kernel).values())) if kernel else []
    if tunnels:
        title += f", and UDP port {', '.join(map(str, tunnels))} of the pods' tunnel"
    if kernel and any(each.device == "tunl0" for each in kernel.own.addresses):
        title += "; Calico also needs IP protocol 4 and TCP port 179, which this does not open"
    return Planned(title, {"ports": ports, "sources": sources}, sh={"tunnels": tunnels} if tunnels else None)


def _ports(node: Node) -> set[int]:
    """Return all ports that the cluster uses on this node: a firewall that closed one has closed the others, too."""
    urls = (*node.etcd.peer_urls, *node.etcd.client_urls) if node.etcd is not None else ()
    ports = {int(port) for url in urls if (port := url.rstrip("/").rpartition(":")[2]).isdigit()}
    return ports | ({node.apiserver.port} if node.is_master and node.apiserver is not None else set()) | {KUBELET_PORT}


def _addresses(node: Node) -> Iterator[str]:
    """Return the IPv4 addresses from which the node connects, without virtual IPs.

    The SSH address is only a fallback, because it may be a gateway for other machines, too.
    """
    kubelet = node.kubelet
    if kubelet is None or not kubelet.addresses:
        return _ipv4(node.login)
    return _ipv4(*(address for __, address in kubelet.addresses if address not in kubelet.floating))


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
    scripts="firewall_open.sh",
    precheck="firewall_open.sh",
    limit=900,
    undo=Undoing("never", "close the ports with the tool of the firewall: the journal lists them"),
    doc="""Open the ports of Kubernetes on a node for the nodes of the cluster.

Adds rules that accept connections from the nodes and their load balancer to the ports of etcd, kube-apiserver and the
kubelet, with firewalld, ufw, iptables or nftables, whichever is in charge, now and after a reboot. The UDP port of the
network plugin's VXLAN or Geneve tunnel is opened, too.

With nftables, the rules come first in each chain that refuses connections. They are added again after a reboot if
nftables.service loads the file that creates the chain; otherwise the result says so.

Nothing is removed, flushed or turned off. If none of them closes ports on this node, no consent is asked for.
""",
).register()
