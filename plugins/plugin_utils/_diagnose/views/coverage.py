"""Which nodes of the cluster a run has inspected, and which it has not. Pure."""

from __future__ import annotations

from dataclasses import dataclass

from ...model import Cluster, Node, once
from .leases import heartbeats
from .node_names import canonical_address, hosts_named, same_host

__all__ = ["NOT_ARCHIVED", "Coverage", "coverage"]

NOT_ARCHIVED = "the archive has no facts of this host"


@dataclass(frozen=True)
class Coverage:
    """How many nodes were inspected, out of the inventory's hosts and the Node objects together."""

    inspected: int
    # Hosts that are unreachable, outside --limit or expected down.
    skipped: tuple[str, ...]
    # The number of skipped hosts that match no Node object; each may be one of the unlisted.
    unlisted: tuple[str, ...]
    # So many of the skipped hosts match no Node object, so each may be one of the unlisted.
    nameless: int

    @property
    def more(self) -> int:
        """Return the least number of nodes that the cluster has beyond those of the inventory."""
        return max(0, len(self.unlisted) - self.nameless)

    @property
    def total(self) -> int:
        """Return the number of nodes, inspected or not."""
        return self.inspected + len(self.skipped) + self.more


@once
def coverage(cluster: Cluster) -> Coverage:
    """Work out which nodes were inspected, skipped or missing from the inventory.

    A Node object is matched to a host by name, or else by address, because the host may have been renamed.
    """
    beats = heartbeats(cluster)
    hosts = (*cluster.hosts, *cluster.unseen)
    by_address = {address: host.name for host in hosts for address in _addresses(host)}
    owners: dict[str, set[str]] = {}
    for there in beats.nodes.values() if beats is not None else ():
        named = {n.name for n in hosts_named(there.name, cluster) if _may_be(n, there.name, cluster)}
        owners[there.name] = named or {
            by_address[at] for at in map(canonical_address, there.addresses) if at in by_address
        }
    skipped = (*(n.name for n in cluster.hosts if not _has_facts(n)), *(n.name for n in cluster.unseen))
    return Coverage(
        inspected=len(hosts) - len(skipped),
        skipped=skipped,
        unlisted=tuple(sorted(name for name, found in owners.items() if not found)),
        nameless=len(set(skipped).difference(*owners.values(), (n.name for n in hosts if n.is_etcd_only))),
    )


def _has_facts(host: Node) -> bool:
    """Tell whether the host was inspected. An evidence archive may list a host, and lack its facts."""
    return host.reachable and host.why != NOT_ARCHIVED


def _addresses(host: Node) -> list[str]:
    own = host.kubelet.addresses if host.kubelet is not None else ()
    return [canonical_address(each) for each in (host.name, host.login, *(address for __, address in own)) if each]


def _may_be(host: Node, name: str, cluster: Cluster) -> bool:
    """Tell whether the Node object of this name can belong to the host.

    called() ignores domains, but node1.east and node1.west are two nodes.
    """
    beats = heartbeats(cluster)
    own = beats.object(host) if beats is not None else None
    return own is None or own.name == name or same_host(host.name, name)
