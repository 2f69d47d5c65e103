"""The cluster at a glance: each layer of each node, the versions, and the members of etcd. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple
from urllib.parse import urlsplit

from ..._diagnose.common.sizes import human
from ..._diagnose.engine import layers_of
from ..._diagnose.views.leases import kubelet_version
from ..._diagnose.views.static_pods import tag_of, versions
from ..._inspect.etcd.etcd import EtcdFacts
from ..._inspect.etcd.etcd_gateway import Member
from ...model import LAYERS, Cluster, Diagnosis, Node, facts_of
from ..node_ranges import NodeNames

__all__ = ["EtcdRow", "NodeRow", "Overview", "VersionRow", "overview"]

_STATES = ("critical", "warning", "unknown", "accepted", "info", "ok", "none")  # the first that a layer has is shown
_OF_OUTCOME = {"ok": "ok", "could_not_tell": "unknown", "not_applicable": "none", "found": "none"}
_OF_MASTERS = ("etcd", "apiserver", "rbac")
_EACH = 12  # up to so many workers get a row each; more share a row if nothing in it differs


class NodeRow(NamedTuple):
    """A node, or workers that look the same."""

    nodes: str
    role: str
    # The state of each layer; "none" if the node lacks the layer.
    states: tuple[str, ...]


class VersionRow(NamedTuple):
    """Nodes with the same versions. An unknown version is empty."""

    nodes: str
    kubelet: str
    apiserver: str
    runtime: str


class EtcdRow(NamedTuple):
    """One etcd member."""

    name: str
    # The inventory host that runs the member, or empty if none is known to.
    node: str
    # leader | follower | learner, or what is wrong.
    role: str
    # One of _STATES.
    state: str
    version: str = ""
    size: str = ""
    revision: str = ""


@dataclass(frozen=True)
class Overview:
    """The three tables."""

    nodes: list[NodeRow]
    versions: list[VersionRow]
    etcd: list[EtcdRow]
    layers: tuple[str, ...] = LAYERS


def overview(diagnosis: Diagnosis, cluster: Cluster, names: NodeNames) -> Overview:
    """Build the tables of nodes, versions and etcd members. Pass what was observed, never a prediction."""
    site = {outcome.code: "site" for outcome in diagnosis.outcomes if outcome.code.startswith("site.")}
    layers = layers_of() | site
    columns = (*LAYERS, "site") if site else LAYERS
    states: dict[tuple[str, str], set[str]] = {}
    for outcome in diagnosis.outcomes:
        states.setdefault((outcome.host, layers.get(outcome.code, "host")), set()).add(_OF_OUTCOME[outcome.state])
    for finding in diagnosis.findings:
        states.setdefault((finding.host, layers.get(finding.code, "host")), set()).add(finding.severity)
    for finding in diagnosis.accepted:
        states.setdefault((finding.host, layers.get(finding.code, "host")), set()).add("accepted")
    # Roles belong to the cluster: one control plane node reports them for all that were inspected.
    shared = [states[node.name, "rbac"] for node in cluster.masters if (node.name, "rbac") in states]
    for own in shared:
        own.update(*shared)
    every = sorted((*cluster.hosts, *cluster.unseen), key=lambda node: not node.is_master)
    is_crowd = sum(not node.is_master for node in every) > _EACH
    inspected = {node.name for node in cluster.hosts if node.reachable and not node.distribution}
    same: dict[NodeRow, list[str]] = {}
    for node in every:
        unasked = {"none"} if node.name in inspected else {"unknown"}
        cells = tuple(
            min(states.get((node.name, layer)) or (unasked if _has(node, layer) else {"none"}), key=_STATES.index)
            for layer in columns
        )
        row = NodeRow(
            "" if is_crowd and node.groups == ("workers",) else node.name,
            "control plane" if node.is_master else "etcd" if node.is_etcd_only else "worker",
            cells,
        )
        same.setdefault(row, []).append(node.name)
    rows = [row._replace(nodes=names.short(hosts)) for row, hosts in same.items()]
    return Overview(rows, _versions(every, cluster, names), list(_members(cluster)), columns)


def _versions(nodes: list[Node], cluster: Cluster, names: NodeNames) -> list[VersionRow]:
    """Return one row for each combination of kubelet version, API server version and runtime."""
    same: dict[tuple[str, str, str], list[str]] = {}
    for node in nodes:
        kubelet = kubelet_version(node, cluster).removeprefix("v")
        apiserver = _apiserver_version(node) if node.is_master else "–"
        same.setdefault((kubelet, apiserver, node.runtime.kind if node.runtime else ""), []).append(node.name)
    return [VersionRow(names.short(hosts), *found) for found, hosts in same.items()]


def _has(node: Node, layer: str) -> bool:
    """Tell whether a node of this role has the layer."""
    if node.is_etcd_only:
        return layer in ("host", "pki", "etcd")
    return node.is_master or layer not in _OF_MASTERS


def _apiserver_version(node: Node) -> str:
    """Return the version that the API server reports, or else its image tag, or ""."""
    if node.rbac and node.rbac.version:
        return node.rbac.version
    image = versions(node).get("kube-apiserver") if node.kubelet else None
    return tag_of(image).removeprefix("v") if image else ""


def _members(cluster: Cluster) -> Iterator[EtcdRow]:
    """Yield a row for each etcd host's member, then for each member that appears only in a member list."""
    listed: dict[str, Member] = {}
    claimed: set[str] = set()
    for node in cluster.etcd_hosts:
        facts = node.etcd
        if facts is None:
            yield EtcdRow("", node.name, "not inspected", "unknown")
            claimed |= {node.name, node.login}
        elif facts.present:
            yield _member(node)
            claimed |= {facts.name, *facts.peer_urls}
            listed |= {member.id: member for member in facts.members}
    for member in listed.values():
        if not {member.name, *member.peer_urls, *map(_host_of, member.peer_urls)} & (claimed - {""}):
            yield EtcdRow(member.name or " ".join(member.peer_urls), "", "only in the member list", "warning")


def _host_of(url: str) -> str:
    try:
        return urlsplit(url).hostname or ""
    except ValueError:
        return ""


def _member(node: Node) -> EtcdRow:
    """Return the table row of the node's etcd member."""
    facts = facts_of(node, EtcdFacts)
    status = facts.status
    if status is None:
        role, state = ("does not answer", "critical") if facts.listening is False else ("could not be asked", "unknown")
        if not facts.data_there and not facts.data_unreadable:
            role, state = "has no data", "critical"
        size = human(facts.db_size) if facts.db_size else ""
        return EtcdRow(facts.name, node.name, role, state, size=size, revision=str(facts.db_revision or ""))
    role = "learner" if status.learner else "leader" if status.leader == status.member_id else "follower"
    size = f"{human(status.db_size or facts.db_size)} of {human(facts.quota)}"
    role, state = (role, "ok") if status.leader else ("has no leader", "critical")
    return EtcdRow(facts.name, node.name, role, state, status.version, size, str(status.revision))
