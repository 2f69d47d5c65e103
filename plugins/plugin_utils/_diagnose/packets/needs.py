"""List the packets that a cluster needs to pass the firewall of one of its nodes. Pure."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from ..._inspect.network.connections import KUBELET_PORT
from ..._inspect.packets.ip_text import is_within, network_of, version_of
from ..._inspect.packets.packets import Kernel
from ..._inspect.text.flags import flag_value
from ...model import Cluster, Node, once
from .kernel_hops import INNER, world_of
from .walk import overlays

__all__ = ["Need", "addresses_of", "caveats", "needs_of", "plugin_ports", "port_needs"]

# A protocol, and a port, a range LOW-HIGH or "".
Port = tuple[str, str]
_DNS: tuple[Port, ...] = (("tcp", "53"), ("udp", "53"))
_BGP, _TYPHA = ("tcp", "179"), ("tcp", "5473")
_NONE: Port = ("none", "")
_ALL: tuple[Port, ...] = (("", ""),)
# What shows that a component runs: its workload in kube-system, its process or its interface -> its ports.
_PLUGINS: dict[str, tuple[Port, ...]] = {
    "calico-typha": (_TYPHA,),
    "kube-router": (_BGP,),
    "cilium_host": (("tcp", "4240"),),
    "weave": (("tcp", "6783"), ("udp", "6783"), ("udp", "6784")),
    "flannel-wg": (("udp", "51820"),),
    "wireguard.cali": (("udp", "51820"),),
    "cilium_wg0": (("udp", "51871"),),
}
# Ports that only these use: BGP, Typha, and the memberlist of MetalLB.
_IF_LISTENING: dict[int, tuple[Port, ...]] = {179: (_BGP,), 5473: (_TYPHA,), 7946: (("tcp", "7946"), ("udp", "7946"))}
_OF_BIRD = r" proto (bird|12)\b"
_OF_IPVS = "kube-ipvs0"
_HIGHEST_OWN = 10259  # the port of kube-scheduler: a range of NodePorts from there down would open those of the node


class Need(NamedTuple):
    """Packets that must pass one hook. An empty field stands for any value."""

    # input | forward | output
    hook: str
    version: int
    # An address or a network.
    source: str
    destination: str
    protocol: str = ""
    # A port, or LOW-HIGH.
    port: str = ""
    # Only packets of known connections.
    is_reply: bool = False


@once
def needs_of(cluster: Cluster, host: str) -> tuple[Need, ...]:
    """Return all needs: a firewall that stops one of them stops the others, too. The host's kernel must be dumped."""
    node, pods = cluster.node(host), _pod_networks(cluster)
    versions = {4, *map(version_of, (*pods, *world_of(cluster).service_networks))}
    found = (*_between_nodes(cluster, node), *_of_pods(cluster, node, pods), *_of_services(cluster, node, pods))
    return tuple(dict.fromkeys(each for each in found if each.version in versions))


def port_needs(cluster: Cluster, node: Node) -> list[Need]:
    """Return the ports that the other nodes need of the node, for each IPv4 address alone. No dump is needed."""
    own = addresses_of(node)  # a bridge may have the same address on each node
    ports = (each for other in cluster.hosts if other is not node for each in _ports_for(cluster, other, node))
    found = {Need("input", version_of(source), source, "", *port) for sources, port in ports for source in sources}
    return sorted(need for need in found if need.version == 4 and need.port and need.source not in own)


def caveats(cluster: Cluster, host: str) -> Iterator[str]:
    """Say where the needs are wider or narrower than the operator may think."""
    kernel = world_of(cluster).kernels[host]
    if not _pod_networks(cluster):
        yield "no network is known that has only pods, so nothing is opened for pods"
    elif not _has_cluster_cidr(cluster):
        yield "the controller manager has no --cluster-cidr, so only the present subnets of the pods are covered"
    if _OF_IPVS in kernel.own.links and not _node_port_range(cluster):
        yield "the NodePorts stay closed, because their range is unknown or has ports of the node itself"
    if _OF_IPVS in kernel.own.links and all(each.name != "KUBE-IPVS-FILTER" for each in kernel.chains):
        yield "this kube-proxy lets pods reach each port of the node, such as that of SSH, at the address of a Service"


def addresses_of(node: Node) -> list[str]:
    """Return the addresses from which the node connects, without virtual IPs and those of containers' bridges.

    The SSH address is only a fallback, because it may be a gateway for other machines, too.
    """
    kubelet = node.kubelet
    if kubelet is None or not kubelet.addresses:
        return _routable(node.login)
    outer = (address for device, address in kubelet.addresses if not INNER.match(device))
    return _routable(*(address for address in outer if address not in kubelet.floating))


def _ports_for(cluster: Cluster, client: Node, server: Node) -> Iterator[tuple[list[str], Port]]:
    """Yield the ports of the server that the client or its load balancer needs, each after the source addresses.

    Every node may need a kubelet, for a pod such as metrics-server. A worker has no use for etcd.
    """
    is_of_etcd = client.is_master or client.name in _etcd_hosts(cluster)
    urls = (*server.etcd.peer_urls, *server.etcd.client_urls) if server.etcd is not None and is_of_etcd else ()
    of_etcd = {port for url in urls if (port := url.rstrip("/").rpartition(":")[2]).isdigit()}
    of_api = [str(server.apiserver.port)] if server.is_master and server.apiserver is not None else []
    ports = [("tcp", each) for each in (str(KUBELET_PORT), *of_api, *sorted(of_etcd))]
    yield from ((addresses_of(client), each) for each in (*ports, *plugin_ports(cluster)))
    yield from ((_endpoint(client)[0], ("tcp", each)) for each in of_api)


@once
def plugin_ports(cluster: Cluster) -> tuple[Port, ...]:
    """Return what the network plugin needs between all nodes. A node that is cut off may show nothing of that."""
    kernels = world_of(cluster).kernels.values()
    found: set[Port] = {("udp", str(port)) for kernel in kernels for port in overlays(kernel).values()}
    names = {name for kernel in kernels for name in kernel.own.links} | _workloads(cluster)
    names |= {name for kernel in kernels for name in kernel.agents}
    found.update(port for name in names & _PLUGINS.keys() for port in _PLUGINS[name])
    if any(each.device == "tunl0" for kernel in kernels for each in kernel.own.addresses):
        found |= {("4", ""), _BGP}
    if any(re.search(_OF_BIRD, each.text) for kernel in kernels for each in kernel.own.routes):
        found.add(_BGP)
    # Calico's operator has a namespace of its own, and always runs Typha.
    if any(name.startswith("cali") for name in names) and not names & {"calico-node", "canal"}:
        found.add(_TYPHA)
    listening = {port for n in cluster.hosts if n.traces and n.traces.clients for port in n.traces.clients.ports}
    found.update(port for number in listening & _IF_LISTENING.keys() for port in _IF_LISTENING[number])
    return tuple(sorted(found))


def _between_nodes(cluster: Cluster, node: Node) -> Iterator[Need]:
    own = set(addresses_of(node))  # a bridge may have the same address on each node
    clients: dict[Port, set[str]] = {}
    servers: dict[Port, set[str]] = {}
    for other in (each for each in cluster.hosts if each is not node):
        for sources, port in _ports_for(cluster, other, node):
            clients.setdefault(port, set()).update(sources)
        for __, port in _ports_for(cluster, node, other):
            servers.setdefault(port, set()).update(addresses_of(other))
        if node.is_master:  # it may have the load balancer
            clients.setdefault(_endpoint(other)[1], set()).update(addresses_of(other))
        if _has_keepalived(node) and _has_keepalived(other):
            clients.setdefault(("112", ""), set()).update(addresses_of(other))
    addresses, port = _endpoint(node)
    servers.setdefault(port, set()).update(addresses)
    for port in sorted(clients.keys() - {_NONE}):
        yield from _each("input", clients[port] - own, [""], [port])
    for port in sorted(servers.keys() - {_NONE}):
        yield from _each("output", [""], servers[port] - own, [port])


def _of_pods(cluster: Cluster, node: Node, pods: list[str]) -> Iterator[Need]:
    """Yield what Kubernetes promises: pods reach pods and the API servers, and nodes reach pods."""
    nodes = [address for each in cluster.nodes for address in addresses_of(each)]
    yield from _each("forward", (*pods, *nodes), pods, _ALL)
    yield from _each("output", [""], pods, _ALL)
    # CoreDNS and its caches ask name servers outside the cluster.
    yield from _each("forward", pods, [""], _DNS)
    for each in (*_each("forward", pods, [""], _ALL), *_each("forward", [""], pods, _ALL)):
        yield each._replace(is_reply=True)
    servers: dict[Port, list[str]] = {}
    for master in (each for each in cluster.masters if each.apiserver is not None):
        servers.setdefault(("tcp", str(master.apiserver and master.apiserver.port)), []).extend(addresses_of(master))
    if "metrics-server" in _workloads(cluster):
        servers["tcp", str(KUBELET_PORT)] = nodes
    for port, addresses in servers.items():
        yield from _each("forward", pods, set(addresses) - set(addresses_of(node)), [port])
        if set(addresses) & set(addresses_of(node)):
            yield from _each("input", pods, [""], [port])


def _of_services(cluster: Cluster, node: Node, pods: list[str]) -> Iterator[Need]:
    """Yield what is addressed to the node itself: NodeLocal DNS, and with IPVS all Services and NodePorts."""
    world = world_of(cluster)
    kernel = world.kernels[node.name]
    caches = [each.address for each in kernel.own.addresses if each.device == "nodelocaldns"]
    yield from _each("input", pods, _routable(*caches), _DNS)
    if _OF_IPVS in kernel.own.links:
        services = [each for each in world.service_networks if not _has_nodes(cluster, each)]
        yield from _each("input", pods, services, _ALL)
        if ports := _node_port_range(cluster):
            yield from _each("input", [""], [""], [("tcp", ports), ("udp", ports)])


def _each(hook: str, sources: Iterable[str], destinations: Iterable[str], ports: Iterable[Port]) -> Iterator[Need]:
    """Yield a need for each combination of one IP version."""
    ends = [_merged(each) for each in (sources, destinations)]
    for version in (4, 6):
        froms, tos = ([each for each in end if not each or version_of(each) == version] for end in ends)
        yield from (Need(hook, version, source, to, *port) for source in froms for to in tos for port in ports)


def _merged(places: Iterable[str]) -> list[str]:
    """Return the same addresses as few networks: a firewall gets a rule for each."""
    networks = [network_of(each) for each in places]
    found = [""] if None in networks else []
    found += map(str, ipaddress.collapse_addresses(each for each in networks if each and each.version == 4))
    found += map(str, ipaddress.collapse_addresses(each for each in networks if each and each.version == 6))
    return [each.removesuffix("/128" if ":" in each else "/32") for each in found]


@once
def _pod_networks(cluster: Cluster) -> list[str]:
    """Return the networks of the pods. One that also has nodes would open all their ports."""
    world = world_of(cluster)
    found = list(world.pod_networks)
    if not _has_cluster_cidr(cluster):
        found += (each for kernel in world.kernels.values() for each in _routed_subnets(cluster, kernel))
    return _merged(each for each in found if not _has_nodes(cluster, each))


def _routed_subnets(cluster: Cluster, kernel: Kernel) -> Iterator[str]:
    """Yield the subnets of pods that the node's routes name: those of Calico, and those as large as its own."""
    lengths = {each.rpartition("/")[2] for each in kernel.subnets}
    for route in (each for each in kernel.own.routes if each.table == "main" and each.length):
        is_to_node = route.via in world_of(cluster).nodes or route.device in overlays(kernel)
        is_own_block = route.kind == "blackhole" and re.search(f"{_OF_BIRD}| proto 80", route.text)
        is_of_pods = str(route.length) in lengths or re.search(f"{_OF_BIRD}|calico", route.text)
        if is_own_block or (is_to_node and is_of_pods):
            yield route.to


def _has_cluster_cidr(cluster: Cluster) -> bool:
    return any(n.traces and n.traces.packets and n.traces.packets.pod_networks for n in cluster.hosts)


def _has_nodes(cluster: Cluster, network: str) -> bool:
    return any(is_within(address, network) for address in world_of(cluster).nodes)


def _node_port_range(cluster: Cluster) -> str:
    """Return the range of the NodePorts as LOW-HIGH, or "" unless it is safe to open."""
    flags = next((n.apiserver.flags for n in cluster.masters if n.apiserver is not None and n.apiserver.flags), None)
    ports = "" if flags is None else flag_value(flags, "service-node-port-range") or "30000-32767"
    found = re.fullmatch(r"(\d+)-\d+", ports)
    return ports if found and int(found[1]) > _HIGHEST_OWN else ""


@once
def _workloads(cluster: Cluster) -> set[str]:
    return {each.name for n in cluster.masters if n.controllers is not None for each in n.controllers.workloads or ()}


@once
def _etcd_hosts(cluster: Cluster) -> set[str]:
    return {each.name for each in cluster.etcd_hosts}


def _has_keepalived(node: Node) -> bool:
    return node.host is not None and any((u.name, u.active) == ("keepalived", "active") for u in node.host.units)


def _endpoint(node: Node) -> tuple[list[str], Port]:
    """Return the address and the port that the kubelet connects to, unless that is a balancer of its own."""
    kubelet = node.kubelet
    name, __, port = (kubelet.kubeconfig_server if kubelet else "").partition("//")[2].rstrip("/").rpartition(":")
    addresses = _routable(kubelet.endpoint.address if kubelet and kubelet.endpoint else name.strip("[]"))
    return addresses, ("tcp", port) if addresses and port.isdigit() else _NONE


def _routable(*texts: str) -> list[str]:
    """Return those of the texts that are addresses, except loopback addresses and the link-local ones of IPv6."""
    found = (each for each in texts if "/" not in each and network_of(each))
    return [each for each in found if not is_within(each, "127.0.0.0/8", "::1", "fe80::/10")]
