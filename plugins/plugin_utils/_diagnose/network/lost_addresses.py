"""Find the addresses that a node has lost but its components still use, and all that names them. Pure."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from urllib.parse import urlsplit

from ..._inspect.pods.pod_needs import ListensAt
from ..._inspect.text.flags import initial_members
from ...model import Cluster, Node, once
from ..common.enumerations import briefly
from ..common.unfinished import MOVED, marks
from ..views.etcd_servers import hosts_of
from ..views.leases import heartbeats
from ..views.node_names import canonical_address, owns_address, reported_names, same_host

__all__ = [
    "MOVE_ALL",
    "POD_INTERFACES",
    "Home",
    "clients_of",
    "flags_with",
    "former_addresses",
    "holder",
    "home",
    "is_listed_at_old",
    "likely_address",
    "lost",
    "move_begun",
    "move_consent",
    "moved_url",
    "moves",
    "moves_to",
    "named_in",
    "outdated",
    "unfinished_move",
]

_MOVE = "host.address_move=HOST:ADDRESS"
MOVE_ALL = "host.addresses_move"
POD_INTERFACES = (
    "cni",
    "cbr",
    "docker",
    "flannel",
    "cali",
    "tunl",
    "vxlan",
    "cilium",
)  # interfaces of the pods' network


@dataclass(frozen=True)
class Home:
    """The interface that a lost address belongs to, because the interface has another address in the same network."""

    interface: str
    # the address that the interface has instead
    now: str
    # what configures the interface at boot, or empty
    tool: str


def lost(node: Node) -> tuple[ListensAt, ...]:
    """Return the addresses that components are configured with and the node lacks; none if its own are unknown."""
    kubelet = node.kubelet
    if kubelet is None or not kubelet.addresses or kubelet.addresses_cut:
        return ()
    there = {canonical_address(address) for __, address in kubelet.addresses}
    answers = node.etcd is not None and node.etcd.linearizable
    used = [each for each in kubelet.needs.listens_at if not (answers and each.component == "etcd")]
    return tuple(each for each in used if each.address not in there)


def former_addresses(node: Node, cluster: Cluster) -> list[str]:
    """Return the node's former addresses. If the settings were changed by hand, only a certificate may still tell."""
    if gone := lost(node):
        return list(dict.fromkeys(each.address for each in gone))
    kubelet, named = node.kubelet, _certified_addresses(node)
    if kubelet is None or not kubelet.addresses or kubelet.addresses_cut or node.etcd is None:
        return []
    # Behind NAT, a member advertises an address that its machine does not have.
    away = {each for each in named - hosts_of(node.etcd.peer_urls) if not owns_address(node, each)}
    away = away.difference(*(_certified_addresses(other) for other in cluster.etcd_hosts if other is not node))
    if len(away) != 1 or holder(old := away.pop(), node, cluster):
        return []
    is_missed = old not in unfinished_move(node) and old in _dead_ends(cluster)
    return [old] if named == {old} or is_missed else []


def _certified_addresses(node: Node) -> set[str]:
    """Return the IPv4 addresses in etcd's peer certificate, which unlike the API server's names no load balancer."""
    cert = node.pki.cert("etcd-peer") if node.pki is not None else None
    return {san[3:] for san in (cert.sans if cert else ()) if re.fullmatch(r"IP:(?!127\.|0\.)[0-9.]+", san)}


@once
def _dead_ends(cluster: Cluster) -> frozenset[str]:
    """Return the addresses at which kubelets find no API server."""
    return frozenset(to.address for n in cluster.nodes if n.kubelet is not None for to in n.kubelet.unreached if to.how)


def likely_address(node: Node, old: str) -> str:
    """Guess the IPv4 address that has replaced `old`, or return "".

    Prefer an address in the same network, then the one that etcd advertises, the SSH address, or the only one.
    """
    if (place := home(old, node)) is not None:
        return place.now
    kubelet = node.kubelet
    own = [
        a for name, a in (kubelet.addresses if kubelet else ()) if ":" not in a and not name.startswith(POD_INTERFACES)
    ]
    own = [each for each in own if kubelet is not None and each not in kubelet.floating]
    used = (*sorted(hosts_of(node.etcd.peer_urls if node.etcd is not None else ())), canonical_address(node.login))
    return next((each for each in used if each in own), own[0] if len(own) == 1 else "")


def unfinished_move(node: Node) -> dict[str, str]:
    """Map old to new address for each move of this node that a run has marked as unfinished."""
    pairs = (each.name.removeprefix(MOVED).partition("-") for each in marks(node) if each.name.startswith(MOVED))
    return {old: new for old, __, new in pairs}


@once
def moves(cluster: Cluster) -> dict[str, str]:
    """Map old to new address for the unfinished moves of all control plane nodes."""
    return {old: new for node in cluster.masters for old, new in unfinished_move(node).items()}


def moved_url(url: str, swaps: Mapping[str, str]) -> str:
    """Return the URL with its host replaced by the new address, if `swaps` has one."""
    return re.sub(r"(?<=//)[0-9.]+(?=:|$)", lambda found: swaps.get(found[0], found[0]), url)


def outdated(node: Node, cluster: Cluster) -> dict[str, str]:
    """Return the unfinished moves whose old address the node's kubeconfigs, /etc/hosts or API server still use."""
    api, endpoint = node.apiserver, node.kubelet.endpoint if node.kubelet is not None else None
    is_by_dns = endpoint is not None and endpoint.source != "hosts"
    return {
        old: new
        for old, new in moves(cluster).items()
        if _connects(node, old, by_name=not is_by_dns) or (api is not None and _is_host_in(old, api.etcd_servers))
    }


def is_listed_at_old(node: Node, cluster: Cluster) -> bool:
    """Return whether the node's files were moved, while etcd's member list has the old address or is unknown."""
    facts = node.etcd
    if not unfinished_move(node) or facts is None or facts.manifest_held or not facts.wal_files or lost(node):
        return False
    listed = [m for n in cluster.etcd_hosts if n.etcd is not None for m in n.etcd.known_members]
    is_old = not listed or bool(unfinished_move(node).keys() & hosts_of(url for m in listed for url in m.peer_urls))
    return is_old and not cluster.would("address_members")


def home(address: str, node: Node) -> Home | None:
    """Return the node's interface in the address's network, or None: the machine may be in another network now."""
    kubelet = node.kubelet
    found = []
    for each in kubelet.needs.networks if kubelet is not None else ():
        try:
            here = ipaddress.ip_interface(each.address)
            near = ipaddress.ip_address(address) in here.network
        except ValueError:
            continue
        if near and not each.interface.startswith(POD_INTERFACES):
            found.append(Home(each.interface, str(here.ip), each.tool))
    route = kubelet.needs.default_route if kubelet is not None else ""
    return min(found, key=lambda each: each.interface != route, default=None)


def holder(address: str, node: Node, cluster: Cluster) -> str:
    """Name another node that has the address, as far as the nodes and the API know, or return ""."""
    for other in (*cluster.nodes, *cluster.unseen):
        seen = other.kubelet.addresses if other.kubelet is not None else ()
        if other.name != node.name and address in (
            canonical_address(other.login),
            *(canonical_address(a) for __, a in seen),
        ):
            return other.name
    beats = heartbeats(cluster)
    names = (node.name, *reported_names(node))
    for there in beats.nodes.values() if beats is not None else ():
        if address in map(canonical_address, there.addresses) and not any(
            same_host(name, there.name) for name in names
        ):
            return f"the node {there.name}"
    return ""


def move_consent(node: Node, address: str) -> str:
    """Return the name of the consent to move the node to this address."""
    return _MOVE.replace("ADDRESS", address).replace("HOST", node.name)


def moves_to(node: Node, cluster: Cluster) -> list[str]:
    """Return the addresses to which the operator allows the node to move."""
    head = move_consent(node, "")
    named = sorted(name.removeprefix(head) for name in cluster.allow if name.startswith(head))
    if named or MOVE_ALL not in cluster.allow:
        return named
    return sorted({likely_address(node, old) for old in former_addresses(node, cluster)} - {""})


def move_begun(node: Node, cluster: Cluster) -> str:
    """Return the IPv4 address to which an interrupted run has moved the node or its etcd member entry, or ""."""
    if begun := unfinished_move(node):
        return min(begun.values())
    old = {each.address for each in lost(node)}
    if node.etcd is None or not old:
        return ""
    listed = (m for n in cluster.etcd_hosts if n.etcd is not None for m in n.etcd.members if m.name == node.etcd.name)
    others = hosts_of(url for m in listed for url in m.peer_urls) - hosts_of(node.etcd.peer_urls) - old
    return min((address for address in others if address.replace(".", "").isdigit()), default="")


def clients_of(address: str, node: Node, cluster: Cluster) -> list[str]:
    """Return the other nodes whose kubeconfigs lead to the address.

    admin.conf also shows the endpoint of workers that were not inspected.
    """
    return [n.name for n in cluster.nodes if n is not node and _connects(n, address)]


def _connects(node: Node, address: str, by_name: bool = True) -> bool:
    """Return whether a kubeconfig of the node has the address or, with `by_name`, a name that resolves to it."""
    servers = [cert.server for cert in node.pki.certs if cert.kind == "kubeconfig"] if node.pki is not None else []
    kubelet = node.kubelet
    if by_name and kubelet is not None and kubelet.endpoint is not None and kubelet.endpoint.address == address:
        return True
    return _is_host_in(address, [*servers, kubelet.kubeconfig_server if kubelet is not None else ""])


def named_in(address: str, node: Node, cluster: Cluster) -> Iterator[str]:
    """Yield a line of evidence for each kind of place that names the address."""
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
    if paths := list(dict.fromkeys(path for path, server in servers if _is_host_in(address, [server]))):
        yield f"kubeconfigs that connect to it: {', '.join(paths)}"
    if paths := [cert.path for cert in certs if f"IP:{address}" in cert.sans]:
        yield f"certificates that are valid for it: {', '.join(paths)}"
    lists = (m.etcd.members for m in cluster.etcd_hosts if m.etcd is not None and m.etcd.members)
    if entry := next((m for m in next(lists, ()) if _is_host_in(address, m.peer_urls)), None):
        yield f"etcd's member list: {entry.title}"
    if names := clients_of(address, node, cluster):
        yield f"nodes that connect to it: {briefly(names)}"


def flags_with(address: str, node: Node) -> Iterator[tuple[str, str]]:
    """Yield (component, flag) for each flag that has the address."""
    yield from ((each.component, each.flag) for each in lost(node) if each.address == address)
    etcd, api = node.etcd, node.apiserver
    if etcd is not None:
        entries = [url for __, url in initial_members(etcd.initial_cluster)]
        for flag, urls in (
            ("--initial-advertise-peer-urls", etcd.peer_urls),
            ("--advertise-client-urls", etcd.client_urls),
            ("--initial-cluster", entries),
        ):
            if _is_host_in(address, urls):
                yield "etcd", flag
    if api is not None:
        if canonical_address(api.address) == address:
            yield "kube-apiserver", "--advertise-address"
        if _is_host_in(address, api.etcd_servers):
            yield "kube-apiserver", "--etcd-servers"
        if any(canonical_address(probe.host) == address for probe in api.probes):
            yield "kube-apiserver", "its probes"


def _is_host_in(address: str, urls: Iterable[str]) -> bool:
    """Return whether any of the URLs has this address as its host."""
    return any(canonical_address(urlsplit(url).hostname or "") == address for url in urls)
