"""The hop "cache": whether the DNS cache that a pod asks is there, on the pod's own node. Pure."""

from __future__ import annotations

import re

from ..._inspect.network.traces import Connection
from ...model import Cluster
from ..network.client_side import address_in
from ..network.hops import Hop
from ..packets.kernel_hops import world_of
from ..workloads.addons import system_workloads

__all__ = ["NO_CACHE", "cache_hop", "deleted_cache"]

NO_CACHE = "network.dns_cache_missing"
_NAME = re.compile(r"node-?local-?dns")
_DEVICE = "nodelocaldns"


def cache_hop(cluster: Cluster, connection: Connection) -> Hop | None:
    """Return the failing hop if the pod asks a cache whose address its node does not have, or None."""
    host, address, world = connection.host, connection.address, world_of(cluster)
    caches = [each for each in system_workloads(cluster) if each.kind == "DaemonSet" and _NAME.search(each.name)]
    # A cache may also take the address of the DNS Service. Without the cache, that Service answers.
    if not caches or host not in world.kernels or world.kernels[host].own.holder(address) or world.is_service(address):
        return None
    holders = {name: held for name, kernel in world.kernels.items() if (held := kernel.own.holder(address))}
    peer = next((name for name, held in holders.items() if held.device == _DEVICE), "")
    kubelet = cluster.node(host).kubelet
    if not peer and not (_is_link_local(address) and kubelet is not None and address in kubelet.cluster_dns):
        return None
    cache = caches[0]
    return Hop(
        *("cache", host, "fails", f"pods on {host} ask the DNS cache at {address}, but no cache is on that node"),
        code=NO_CACHE,
        origin=f"no interface has that address; {cache.ready} of {cache.wanted} pods of {cache.name} are ready",
        compared=peer and f"on {peer}, the interface {_DEVICE} has that address",
        advice=f"see whether the node selector and the tolerations of {cache.name} fit {host}",
        command=f"kubectl -n kube-system describe daemonset {cache.name}",
    )


def deleted_cache(cluster: Cluster, server: str) -> str:
    """Return the name of the cache that a name server's address is meant for, if only its ConfigMap is left, or ""."""
    if not _is_link_local(server) or any(_NAME.search(each.name) for each in system_workloads(cluster)):
        return ""
    maps = (each for node in cluster.masters if node.rbac is not None for each in node.rbac.config_maps)
    return next((each.partition("/")[2] for each in maps if _NAME.search(each)), "")


def _is_link_local(text: str) -> bool:
    address = address_in(text)
    return bool(address and address.is_link_local)
