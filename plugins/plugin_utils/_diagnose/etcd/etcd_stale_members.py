"""Entries of etcd's member list that belong to no host. Pure."""

from __future__ import annotations

from collections.abc import Collection

from ..._inspect.controllers.controllers import NodeObject
from ..._inspect.etcd.etcd import EtcdFacts
from ..._inspect.etcd.etcd_gateway import Member
from ...model import Cluster
from ..common.node_gates import is_gone
from ..network.lost_addresses import former_addresses, move_begun, unfinished_move
from ..views.etcd_membership import condition, reference
from ..views.etcd_servers import hosts_of, users_of
from ..views.leases import heartbeats
from ..views.node_names import names_unseen

__all__ = ["gone_hosts", "nodes_at", "stale_entries"]


def gone_hosts(members: Collection[Member], cluster: Cluster) -> dict[str, str]:
    """Map member IDs to the control plane nodes that the operator has declared gone."""
    gone = [node for node in cluster.etcd_hosts if is_gone(node, cluster)]
    known = {url for node in cluster.etcd_hosts if node.etcd is not None for url in node.etcd.peer_urls}
    left = [member for member in members if not known & set(member.peer_urls)]
    found: dict[str, str] = {}
    for node in gone:
        names = {node.name, node.name.partition(".")[0], node.login}
        for member in left:
            own = {a for each in nodes_at(member, cluster) if each.name in names for a in each.addresses}
            if member.name in names or hosts_of(member.peer_urls) & (names | own):
                found[member.id] = node.name
    rest = [member for member in left if member.id not in found]
    nameless = [node for node in gone if node.name not in found.values()]
    if len(rest) == len(nameless):  # the inventory may have other names and addresses than etcd
        found |= {member.id: node.name for member, node in zip(rest, nameless, strict=True)}
    return found


def nodes_at(member: Member, cluster: Cluster) -> tuple[NodeObject, ...]:
    """Return the Node objects at the member's address, including uninspected ones (--limit, another inventory)."""
    objects = (each for m in cluster.masters if m.controllers is not None for each in m.controllers.nodes)
    return tuple(each for each in objects if hosts_of(member.peer_urls) & set(each.addresses))


def stale_entries(cluster: Cluster) -> tuple[Member, ...]:
    """Return the members that belong to no host of the inventory; none if a possible host was not inspected."""
    peer = reference(cluster)
    if peer is None or peer.etcd is None:
        return ()
    own: set[str] = set()
    for node in cluster.hosts:
        here = (
            condition(node, cluster).state != "none"
            if cluster.is_etcd_host(node)
            else node.etcd is None or node.etcd.here
        )
        if not here or is_gone(node, cluster):
            continue
        if not node.reachable or node.etcd is None or not node.etcd.peer_urls:
            return ()
        own |= hosts_of(node.etcd.peer_urls) | hosts_of(node.etcd.client_urls)
        own |= {move_begun(node, cluster), *unfinished_move(node), *former_addresses(node, cluster)}
    beats = heartbeats(cluster)
    for name in names_unseen(cluster).values():  # outside --limit: only its Node object tells where it is
        there = beats.nodes.get(name) if beats is not None else None
        if there is None or not there.addresses:
            return ()
        own |= set(there.addresses)
    unexpected = (m for m in peer.etcd.members if not hosts_of(m.peer_urls) & own and not _works(m, peer.etcd, cluster))
    return tuple(m for m in unexpected if not any(each.ready == "True" for each in nodes_at(m, cluster)))


def _works(member: Member, peer: EtcdFacts, cluster: Cluster) -> bool:
    """Return whether a member outside the inventory is alive.

    It is if it has answered the leader, or if an API server uses it and the peer can reach it.
    """
    if any(member.id in dict(node.etcd.hashes) for node in cluster.etcd_hosts if node.etcd is not None):
        return True
    is_reached = not hosts_of(member.peer_urls) & {to.address for to in peer.unreached}
    is_gone_host = member.id in gone_hosts(peer.members, cluster)
    return is_reached and not is_gone_host and bool(users_of(hosts_of(member.client_urls), cluster))
