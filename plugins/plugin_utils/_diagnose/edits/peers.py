"""Choose the nodes that get the follow-up read, and the peers with which their configuration is compared. Pure."""

from __future__ import annotations

from collections.abc import Collection

from ..._inspect.edits.history import History, Peer
from ..._inspect.text.manifests import CONTROL_PLANE
from ...model import Cluster, Finding, Node, once
from ..common.node_gates import is_blank
from ..common.recent import is_recent, recent_files
from .failure import broken

__all__ = ["candidates", "host_candidate", "peer_of", "troubled_hosts", "wants_stored"]

_START = 2  # seconds by which the start of a process may be dated too early


def troubled_hosts(cluster: Cluster, findings: Collection[Finding]) -> list[str]:
    """Return the hosts with a broken component or a critical finding not caused by another host, masters first."""
    hosts = {f.host for f in findings}
    critical = {f.host for f in findings if f.severity == "critical" and f.cause.rpartition("@")[2] in ("", f.host)}
    nodes = (
        n
        for n in (*cluster.masters, *cluster.etcd_only, *cluster.workers)
        if n.name in hosts and n.reachable and not n.distribution and not is_blank(n)
    )
    return [node.name for node in nodes if node.name in critical or broken(cluster, node)]


@once
def _working(cluster: Cluster, component: str, is_etcd_only: bool) -> tuple[Node, ...]:
    """Return the nodes on which the component works."""
    if is_etcd_only:
        return tuple(n for n in cluster.etcd_only if n.reachable and component not in broken(cluster, n))
    nodes = cluster.masters if component in CONTROL_PLANE else cluster.nodes
    return tuple(n for n in nodes if n.kubelet and n.runtime and component not in broken(cluster, n))


def candidates(cluster: Cluster, node: Node, history: History, problems: Collection[str]) -> dict[str, list[str]]:
    """Map each broken or changed component to the other hosts on which it works, the most similar host first."""

    def unlike(other: Node) -> tuple[bool, ...]:
        """Return a sort key that prefers peers with the same role, no problem and the same platform."""
        return other.is_master != node.is_master, other.name in problems, _platform(other) != _platform(node)

    def others(component: str) -> list[Node]:
        """Return the other nodes on which the component works and can be compared."""
        kind = _platform(node)[0]  # the kubelet, too, is set up for its runtime
        nodes = (n for n in _working(cluster, component, node.is_etcd_only) if n.name != node.name)
        return [n for n in nodes if component in CONTROL_PLANE or kind in ("unknown", "none", _platform(n)[0])]

    down = broken(cluster, node)
    wanted = [name for name in history.files if name in down or _has_changed(history, name)]
    return {name: [other.name for other in sorted(others(name), key=unlike)] for name in wanted}


def host_candidate(cluster: Cluster, node: Node, history: History, problems: Collection[str]) -> str:
    """Return a similar host without a problem if one of the node's own files has changed recently, else ""."""
    if not any(is_recent(history, "kubelet", file.changed) for file in history.host_files):
        return ""
    others = (other for other in _working(cluster, "kubelet", node.is_etcd_only) if other.name not in problems)
    return next((other.name for other in others if _platform(other)[0] == _platform(node)[0]), "")


def _platform(node: Node) -> tuple[str, str]:
    """Return the node's kind of runtime and its kubelet version."""
    return node.runtime.kind if node.runtime else "unknown", node.kubelet.version if node.kubelet else ""


def _has_changed(history: History, component: str) -> bool:
    paths = recent_files(history, component)
    return any(file.path in paths and file.form != "other" for file in history.files.get(component, ()))


def peer_of(host: str, history: History, component: str, has_problem: bool) -> Peer | None:
    """Return the component's files on this host as a peer, or None if the component does not run there.

    A file proves nothing if the process has not read it, or if it changed recently on a host with a problem.
    """
    process = history.processes.get(component)
    if process is None:
        return None
    doubtful = recent_files(history, component) if has_problem else ()
    files = [file for file in history.files[component] if file.form != "other" and file.state != "missing"]
    unproven = tuple(
        f.path for f in files if f.state != "ok" or f.path in doubtful or f.changed > process.started + _START
    )
    return Peer(host, tuple(file for file in files if file.path not in unproven), unproven)


def wants_stored(history: History) -> bool:
    """Return whether section stored is needed: a manifest changed, or a kubelet configuration that no peer has."""
    changed = {
        (component, file.form)
        for component, files in history.files.items()
        for file in files
        if file.path in recent_files(history, component)
    }
    peer = history.peers.get("kubelet")
    has_copy = peer is not None and any(file.form == "yaml" for file in peer.files)
    return any(form == "manifest" for __, form in changed) or (("kubelet", "yaml") in changed and not has_copy)
