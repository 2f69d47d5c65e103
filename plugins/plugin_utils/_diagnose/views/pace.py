"""Which programs of a node have not answered in time, and whether they hang or are only slow. Pure."""

from __future__ import annotations

from ...model import Node
from ..common.failure_rules import search

__all__ = ["daemon_of", "late_programs", "why_slow"]

_STARTING = 120  # seconds in which a server may listen without answering
# The words of pace.sh that prove no hang.
_SLOW = {
    "busy": "it is busy, or waits for a processor or a disk",
    "overloaded": "the node is overloaded",
    "": "nothing shows that it hangs",
}


def daemon_of(node: Node) -> str:
    """Return the name of the process of the node's container runtime."""
    kind = node.runtime.kind if node.runtime is not None else ""
    return "dockerd" if kind == "docker" else kind


def late_programs(node: Node) -> list[str]:
    """Return the programs that run, and whose answer the inspection has awaited in vain."""
    late = []
    if node.runtime is not None and node.runtime.hangs:
        late.append(daemon_of(node))
    if node.kubelet is not None and node.kubelet.running and node.kubelet.is_healthz_late:
        late.append("kubelet")
    etcd, container = node.etcd, node.runtime.container("etcd") if node.runtime is not None else None
    is_etcd_late = etcd is not None and etcd.listening and etcd.status is None and search(etcd.ask_error, "timed_out")
    if is_etcd_late and not _is_new(node, container.created if container else 0):
        late.append("etcd")
    api = node.apiserver
    is_api_late = api is not None and api.listening and not api.readyz and search(api.ask_error, "timed_out")
    if api is not None and is_api_late and not _is_new(node, api.started):
        late.append("kube-apiserver")
    return late


def why_slow(node: Node, program: str) -> str:
    """Say why the program's silence is no proof of a hang. Return "" if it hangs, or if it was not late."""
    if program not in late_programs(node):
        return ""
    reason = _SLOW.get((node.paces or {}).get(program, ""))
    return f"{program} runs, but has not answered in time: {reason}" if reason else ""


def _is_new(node: Node, started: int) -> bool:
    """Tell whether a server that began at this time of the node may still be starting."""
    return bool(started) and node.apiserver is not None and node.apiserver.now - started < _STARTING
