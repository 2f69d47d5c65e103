"""Addresses that a node does not have any more although its components use them: what names them, and where they belong. Pure."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from urllib.parse import urlsplit

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.flags import initial_members
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.pod_needs import ListensAt
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.etcd_servers import hosts_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.leases import heartbeats
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.node_gates import briefly
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.node_names import (
    plain,
    reported_names,
    same_host,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node

__all__ = [
    "OF_PODS",
    "Home",
    "clients_of",
    "flags_with",
    "holder",
    "home",
    "lost",
    "move_begun",
    "move_consent",
    "moves_to",
    "named_in",
]

_MOVE = "host.address_move=HOST:ADDRESS"
OF_PODS = ("cni", "cbr", "docker", "flannel", "cali", "tunl", "vxlan", "cilium")  # interfaces of the pods' network


@dataclass(frozen=True)
class Home:
    """The interface that a lost address belongs to: it has another one of the same network."""

    interface: str
    now: str  # the address that it has instead
    tool: str  # what configures it at boot, or empty


def lost(node: Node) -> tuple[ListensAt, ...]:
    """The addresses that components are configured to use, and the node does not have; none if its addresses could not be listed."""
    kubelet = node.kubelet
    if kubelet is None or not kubelet.addresses or kubelet.addresses_cut:
        return ()
    there = {plain(address) for __, address in kubelet.addresses}
    answers = node.etcd is not None and node.etcd.linearizable
    used = [each for each in kubelet.needs.listens_at if not (answers and each.component == "etcd")]
    return tuple(each for each in used if each.address not in there)


def home(address: str, node: Node) -> Home | None:
    """None: no interface has an address of its network, so that the machine may be in another one."""
    kubelet = node.kubelet
    found = []
    for each in kubelet.needs.networks if kubelet is not None else ():
        try:
            here = ipaddress.ip_interface(each.address)
            near = ipaddress.ip_address(address) in here.network
        except ValueError:
            continue
        if near and not each.interface.startswith(OF_PODS):
            found.append(Home(each.interface, str(here.ip), each.tool))
    route = kubelet.needs.default_route if kubelet is not None else ""
    return min(found, key=lambda each: each.interface != route, default=None)


def holder(address: str, node: Node, cluster: Cluster) -> str:
    """Who else has it, as far as the nodes and the cluster know."""
    for other in (*cluster.nodes, *cluster.unseen):
        seen = other.kubelet.addresses if other.kubelet is not None else ()
        if other.name != node.name and address in (plain(other.login), *(plain(a) for __, a in seen)):
            return other.name
    beats = heartbeats(cluster)
    names = (node.name, *reported_names(node))
    for there in beats.nodes.values() if beats is not None else ():
        if address in map(plain, there.addresses) and not any(same_host(name, there.name) for name in names):
            return f"the node {there.name}"
    return ""


def move_consent(node: Node, address: str) -> str:
    """The consent to move it there."""
    return _MOVE.replace("ADDRESS", address).replace("HOST", node.name)


def moves_to(node: Node, cluster: Cluster) -> list[str]:
    """The addresses to which the operator allows to move it."""
    head = move_consent(node, "")
    return sorted(name.removeprefix(head) for name in cluster.allow if name.startswith(head))


def move_begun(node: Node, cluster: Cluster) -> str:
    """The IPv4 address to which an interrupted run has moved its entry in the etcd member list; else empty."""
    old = {each.address for each in lost(node)}
    if node.etcd is None or not old:
        return ""
    listed = (m for n in cluster.etcd_hosts if n.etcd is not None for m in n.etcd.members if m.name == node.etcd.name)
    others = hosts_of(url for m in listed for url in m.peer_urls) - hosts_of(node.etcd.peer_urls) - old
    return min((address for address in others if address.replace(".", "").isdigit()), default="")


def clients_of(address: str, node: Node, cluster: Cluster) -> list[str]:
    """The other nodes whose kubeconfigs lead to that address. admin.conf has the endpoint of workers that were not inspected, too."""
    return [n.name for n in cluster.nodes if n is not node and _connects(n, address)]


def _connects(node: Node, address: str) -> bool:
    servers = [cert.server for cert in node.pki.certs if cert.kind == "kubeconfig"] if node.pki is not None else []
    kubelet = node.kubelet
    if kubelet is not None and kubelet.endpoint is not None and kubelet.endpoint.address == address:
        return True
    return _at(address, [*servers, kubelet.kubeconfig_server if kubelet is not None else ""])


def named_in(address: str, node: Node, cluster: Cluster) -> Iterator[str]:
    """All that is known to name it, one line for each kind of place."""
    flags: dict[str, list[str]] = {}
    for component, flag in flags_with(address, node):
        flags.setdefault(component, []).append(flag)
    yield from (f"{component}: {', '.join(dict.fromkeys(names))}" for component, names in flags.items())
    certs = node.pki.certs if node.pki is not None else ()
    kubelet = node.kubelet
    servers = [(cert.path, cert.server) for cert in certs]
    if kubelet is not None:
        servers += [(kubelet.kubeconfig.path, kubelet.kubeconfig_server)] if kubelet.kubeconfig is not None else []
        certs += (kubelet.serving,) if kubelet.serving is not None else ()
    if paths := list(dict.fromkeys(path for path, server in servers if _at(address, [server]))):
        yield f"kubeconfigs that connect to it: {', '.join(paths)}"
    if paths := [cert.path for cert in certs if f"IP:{address}" in cert.sans]:
        yield f"certificates that are valid for it: {', '.join(paths)}"
    lists = (m.etcd.members for m in cluster.etcd_hosts if m.etcd is not None and m.etcd.members)
    if entry := next((m for m in next(lists, ()) if _at(address, m.peer_urls)), None):
        yield f"etcd's member list: {entry.name or entry.id}"
    if names := clients_of(address, node, cluster):
        yield f"nodes that connect to it: {briefly(names)}"


def flags_with(address: str, node: Node) -> Iterator[tuple[str, str]]:
    """Component and flag, for each one that has the address."""
    yield from ((each.component, each.flag) for each in lost(node) if each.address == address)
    etcd, api = node.etcd, node.apiserver
    if etcd is not None:
        entries = [url for __, url in initial_members(etcd.initial_cluster)]
        for flag, urls in (
            ("--initial-advertise-peer-urls", etcd.peer_urls),
            ("--advertise-client-urls", etcd.client_urls),
            ("--initial-cluster", entries),
        ):
            if _at(address, urls):
                yield "etcd", flag
    if api is not None:
        if plain(api.address) == address:
            yield "kube-apiserver", "--advertise-address"
        if _at(address, api.etcd_servers):
            yield "kube-apiserver", "--etcd-servers"
        if any(plain(probe.host) == address for probe in api.probes):
            yield "kube-apiserver", "its probes"


def _at(address: str, urls: Iterable[str]) -> bool:
    return any(plain(urlsplit(url).hostname or "") == address for url in urls)
