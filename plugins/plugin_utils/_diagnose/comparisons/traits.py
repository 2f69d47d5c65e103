"""The traits of nodes and of the cluster, and how they differ from those of a working node or a healthy run. Pure.

Traits come from the facts that every run has. They are names, versions and numbers, never the content of a file.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from ..._inspect.comparisons.last_healthy import Traits
from ..._inspect.comparisons.views import Difference, differences
from ...model import Cluster, Node, once
from ..views.leases import heartbeats
from ..views.witnesses import witnesses
from .occasions import members

__all__ = ["OBJECTS", "Change", "from_peers", "identity", "since", "traits_of"]

OBJECTS = ""  # stands among the hosts for the cluster's objects
_MOST = 500  # things of one kind; a kind with more is left out
# The kinds that are the same on nodes that were set up alike. Of the routes, only the default ones are.
_SHARED = ("route", "mount", "sysctl", "drop-in", "version of", "network file", "swap")
_BY_SIZE = ("kernel.pid_max", "kernel.threads-max", "fs.file-max", "fs.inotify.max_user_watches", "net.netfilter.")


class Change(NamedTuple):
    """A difference in a trait. Its own view is the one of today, or of the failing node."""

    kind: str
    difference: Difference


def identity(cluster: Cluster) -> str:
    """Return what tells this cluster from others with the same host names: a digest of its CA's public key, or ""."""
    keys = [ca.public_sha256 for node in cluster.masters if node.pki and (ca := node.pki.cert("ca"))]
    return max(filter(None, keys), key=keys.count, default="")[:16]


@once
def traits_of(cluster: Cluster, host: str) -> Traits:
    """Return the traits of a host, or of OBJECTS. A kind that was not read is missing."""
    views = _of_objects(cluster) if host == OBJECTS else _of_node(cluster.node(host))
    return Traits(cluster.now, {kind: view for kind, view in views if len(view) <= _MOST})


def _of_node(node: Node) -> Iterator[tuple[str, dict[str, str]]]:
    if (host := node.host) is not None:
        kernel, forwards = host.kernel, {"net.ipv4.ip_forward": host.ip_forward}
        yield from (
            (kind, view) for kind, view in (("route", kernel.routes), ("mount", kernel.mounts)) if view is not None
        )
        values = kernel.values | {key: int(value) for key, value in forwards.items() if value is not None}
        yield "sysctl", {key: str(value) for key, value in values.items()}
        yield "swap", dict.fromkeys(host.swaps, "")
        if host.units_known:
            yield "drop-in", {path: "" for unit in host.units for path in unit.drop_ins}
    if (kubelet := node.kubelet) is not None:
        needs = kubelet.needs
        yield "network file", {path: "" for path in (needs.network_config, needs.resolver) if path}
        yield "manifest", {pod.path: pod.image for pod in kubelet.pods}
        if kubelet.addresses and not kubelet.addresses_cut:
            yield (
                "address",
                {address: device for device, address in kubelet.addresses if address not in kubelet.floating},
            )
        if kubelet.version and host is not None and host.kernel.release:
            yield "version of", {"the kubelet": kubelet.version, "the kernel": host.kernel.release}
    if node.apiserver is not None and node.apiserver.flags:
        yield "kube-apiserver flag", {flag.partition("=")[0]: "" for flag in node.apiserver.flags}


def _of_objects(cluster: Cluster) -> Iterator[tuple[str, dict[str, str]]]:
    masters = witnesses(cluster)
    if rbac := next((node.rbac for node in masters if node.rbac and node.rbac.source == "api"), None):
        if "webhooks" not in rbac.unread:
            yield "webhook", {w.name: f"{w.service}, {'Fail' if w.closed else 'Ignore'}" for w in rbac.webhooks}
        if "aggregated" not in rbac.unread:
            yield "APIService", {api.name: api.service for api in rbac.aggregated}
    listed = (node.controllers.workloads for node in masters if node.controllers)
    if workloads := next(filter(None, listed), None):
        yield "add-on", {workload.name: workload.kind for workload in workloads}
    if (beats := heartbeats(cluster)) and beats.listed:
        yield "Node", {name: "cordoned" if node.is_cordoned else "schedulable" for name, node in beats.nodes.items()}
    for host in list(members(cluster))[:1]:
        if (etcd := cluster.node(host).etcd) and etcd.members:
            yield "etcd member", {member.title: "" for member in etcd.members}


def since(cluster: Cluster, host: str) -> list[Change] | None:
    """Return what has changed on a host since it was last seen healthy, or None if that is not known."""
    earlier = cluster.last_healthy.traits.get(host) if cluster.last_healthy else None
    return _changes(traits_of(cluster, host).views, earlier.views) if earlier else None


def from_peers(cluster: Cluster, host: str, peers: list[str]) -> list[Change]:
    """Return how a host differs from all these peers alike. What it has also had when it was healthy is left out."""
    own = _shared(traits_of(cluster, host))
    first, *others = (_changes(own, _shared(traits_of(cluster, peer))) for peer in peers)
    found = [change for change in first if all(change in changes for changes in others)]
    earlier = cluster.last_healthy.traits.get(host) if cluster.last_healthy else None
    return [change for change in found if earlier is None or change.kind not in earlier.views]


def _shared(traits: Traits) -> dict[str, dict[str, str]]:
    views = {kind: view for kind, view in traits.views.items() if kind in _SHARED}
    if "route" in views:  # each node may have another gateway
        views["route"] = {name: "" for name in views["route"] if name.startswith("default")}
    if "sysctl" in views:
        views["sysctl"] = {key: value for key, value in views["sysctl"].items() if not key.startswith(_BY_SIZE)}
    return views


def _changes(own: Mapping[str, Mapping[str, str]], other: Mapping[str, Mapping[str, str]]) -> list[Change]:
    """Compare the kinds that both have: what was not read is not gone."""
    return [Change(kind, found) for kind in own if kind in other for found in differences(own[kind], other[kind])]
