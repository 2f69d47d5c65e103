"""Turn the walk of a cluster's failed connection into the hops of its path. Pure."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from urllib.parse import urlsplit

from ..._inspect.network.traces import Connection
from ..._inspect.packets.ip_text import is_within
from ..._inspect.packets.packets import read_kernel
from ...model import Cluster, once
from ..addons.node_cache import node_cache
from ..addons.serving import domain_of
from ..addons.suspects import reader
from ..network.client_side import is_loopback
from ..network.failed import connects, failed_connections, working_peer
from ..network.hops import Hop
from ..network.sessions import closed_session
from ..views.connections import blocked, kubelets_tried
from .path_repair import at_boot, by_hand
from .trip import LOST, Lost, World
from .walk import walk

__all__ = ["INNER", "kernel_hops", "world_of"]

# Interfaces whose addresses other nodes do not connect to.
INNER = re.compile(r"lo$|docker|br-[0-9a-f]{12}|virbr|cni|flannel|tunl|vxlan|cilium|kube-|nodelocaldns|weave|dummy")


@once
def world_of(cluster: Cluster) -> World:
    """Return the cluster's network, with the kernels that the follow-up read has dumped."""
    dumps = {n.name: n.traces.packets for n in cluster.hosts if n.traces is not None and n.traces.packets is not None}
    kernels = {host: read_kernel(each) for host, each in dumps.items()}
    ranges = [net for each in dumps.values() for net in each.pod_networks]
    ranges += [net for each in kernels.values() for net in each.subnets if not is_within(net, *ranges)]
    services = [str(net) for n in cluster.masters if n.apiserver is not None for net in n.apiserver.service_networks]
    of_pods = [each for each in failed_connections(cluster) if each.client == "pod"]
    pods = {each.source: each.host for each in of_pods}
    pods |= {each.address: each.to_host for each in of_pods if each.server == "pod"}
    held = dict.fromkeys(
        (address, node.name)
        for node in cluster.hosts
        for device, address in (node.kubelet.addresses if node.kubelet is not None else (("", node.login),))
        if address not in pods and not INNER.match(device) and is_within(address, "0.0.0.0/0", "::/0")
        if not is_within(address, "fe80::/10", "127.0.0.0/8")
    )
    endpoints = tuple(dict.fromkeys(_reached_by_others(cluster)))
    holders = Counter(address for address, __ in held)
    nodes = {address: host for address, host in held if holders[address] == 1 and address not in endpoints}
    known = (cluster.services.api, *cluster.services.dns)
    ports = tuple(sorted({str(n.apiserver.port) for n in cluster.masters if n.apiserver and n.apiserver.port}))
    networks = tuple(dict.fromkeys(ranges)), tuple(dict.fromkeys(services))
    return World(kernels, nodes, pods, *networks, known, ports, endpoints)


def _reached_by_others(cluster: Cluster) -> Iterator[str]:
    """Yield each address of a load balancer of the API that fails on one node, and works for the kubelet of another."""
    for connection in failed_connections(cluster):
        node, address = cluster.node(connection.host), connection.address
        # With direct routing, each master has the balancer's address, too.
        is_own_copy = connection.to_host == node.name and not node.is_master and address != node.login
        if connection.server != "apiserver" or is_loopback(address) or (connection.to_host and not is_own_copy):
            continue
        name = working_peer(cluster, replace(connection, client="kubelet"))
        peer = cluster.node(name).kubelet if name not in ("", node.name) else None
        if peer is not None and connects(cluster, name, "kubelet", "apiserver"):
            theirs = peer.endpoint.address if peer.endpoint else urlsplit(peer.kubeconfig_server).hostname
            if theirs == address:
                yield address


def kernel_hops(cluster: Cluster, connection: Connection) -> tuple[Hop, ...]:
    """Return the hops in the kernels of both ends, up to the first that loses the connection's packets."""
    traces = cluster.node(connection.host).traces
    if traces is not None and (why := traces.unread.get("packets")):
        return (Hop("network", connection.host, "unread", f"routes and rules were not read: {why}"),)
    outcome = walk(world_of(cluster), connection)
    if outcome.lost:
        return (*outcome.hops, _failing(cluster, connection, outcome.lost))
    second = _of_cache(cluster, connection)
    if second is None:
        return outcome.hops
    asks = f"the cache on {second.host} asks the cluster's DNS at {second.at} over {second.protocol.upper()}"
    return (*outcome.hops, Hop("cache", second.host, "passes", asks), *kernel_hops(cluster, second))


def _of_cache(cluster: Cluster, connection: Connection) -> Connection | None:
    """Return the connection that NodeLocal DNS makes for a pod's question, or None if the pod asks no such cache."""
    master = reader(cluster) if (connection.client, connection.server) == ("pod", "dns") else None
    cache = node_cache(master.addons, domain_of(master.addons)) if master and master.addons else None
    kernel = world_of(cluster).kernels.get(connection.host)
    if not (cache and cache.upstreams and kernel and connection.address in cache.forward.binds):
        return None
    second = Connection(connection.host, "cache", "dns", cache.upstreams[0], 53, cache.forward.protocol)
    return second if kernel.own.holder(connection.address) else None


def _failing(cluster: Cluster, connection: Connection, lost: Lost) -> Hop:
    kernels, facts = world_of(cluster).kernels, cluster.node(lost.host).host
    if lost.code == "host.bridge_unfiltered" and not (facts and facts.unfiltered_bridge):
        lost = replace(lost, code=LOST)
    if session := closed_session(cluster, lost.host, lost.learns_on):  # as by a security group, which no dump shows
        says = f"{lost.says}, and {session.host} cannot connect to port {session.port} of {session.to_host}"
        command = f"allow TCP port {session.port} in the firewalls or security groups between the nodes"
        lost = replace(lost, says=says, changes=(), command=command, owner="")
    if lost.kind == "filter" and connection.client == "pod":  # one firewall is one finding
        if lost.host in blocked(cluster):
            lost = replace(lost, code="network.blocked")
        elif kubelets_tried(cluster).get(lost.host):
            lost = replace(lost, code="network.kubelet_blocked")
    line = at_boot(kernels[lost.host], lost)
    origin = (lost.culprit, lost.owner and f"{lost.owner} manages this", line and f"{line} sets this at boot")
    others = (host for host in (working_peer(cluster, connection), *kernels) if host in kernels and host != lost.host)
    peer = next(others, "")
    theirs = lost.elsewhere(kernels[peer]) if peer and lost.elsewhere else ""
    return Hop(
        *(lost.kind, lost.host, "fails", lost.says, lost.code),
        origin="; ".join(filter(None, origin)),
        compared=theirs and f"{peer} has {theirs}",
        command=by_hand(lost),
        remedy=connection,
    )
