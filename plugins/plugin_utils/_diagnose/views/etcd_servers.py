"""Which etcd servers an API server is configured to use. Pure."""

from __future__ import annotations

from collections.abc import Iterable
from urllib.parse import urlsplit

from ...model import Cluster, Node

__all__ = ["LOCAL", "asks_others_too", "hosts_of", "own_names", "users_of", "uses_others"]

LOCAL = ("localhost", "127.0.0.1", "::1")


def uses_others(node: Node) -> bool:
    """Return whether this master has no etcd, and its API server uses only etcd on other machines."""
    api = node.apiserver
    if api is None or not api.etcd_servers or node.etcd is None or node.etcd.here:
        return False
    return not hosts_of(api.etcd_servers) & {*own_names(node), *LOCAL}


def own_names(node: Node) -> set[str]:
    """Return the names and the address that an API server's flags may use for its node."""
    hostname = node.host.hostname if node.host is not None else ""
    return {node.name, hostname, node.apiserver.address if node.apiserver is not None else ""} - {""}


def asks_others_too(node: Node) -> bool:
    """Return whether this master's API server may use members on other machines: it works without the one here."""
    servers = node.apiserver.etcd_servers if node.apiserver is not None else ()
    return bool(hosts_of(servers) - {*own_names(node), *LOCAL})


def users_of(hosts: set[str], cluster: Cluster) -> list[str]:
    """Return the control plane nodes that have one of these names or addresses in --etcd-servers."""
    return [m.name for m in cluster.masters if m.apiserver is not None and hosts & hosts_of(m.apiserver.etcd_servers)]


def hosts_of(urls: Iterable[str]) -> set[str]:
    """Return the host parts of URLs."""
    return {urlsplit(url).hostname or "" for url in urls}
