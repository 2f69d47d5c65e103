"""Checks of layer pki: files that were replaced under running processes."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timezone

from ..._inspect.pki.pki import PkiFacts
from ...model import Cluster, Node, facts_of
from ..engine import Found, NotApplicable, Ok, Verdict, check
from ..file_owners import mount_of
from .certificates import age, managed

__all__: list[str] = []


@check("pki.keys_not_loaded", needs=("pki",))
def keys_not_loaded(node: Node, cluster: Cluster) -> Iterator[Verdict]:
    """A repair has replaced a CA or a service account key, and a component that reads it only at its start still runs
    with the old one.

    Repair: `kubelet_reload`, `etcd_restart`, `component_restart` or `controller_restart`.
    """
    waiting = facts_of(node, PkiFacts).not_loaded
    for name in waiting:
        summary = f"{name} still runs with the keys or CAs from before a repair"
        yield Found("warning", summary, (f"{name} has not been restarted since they were replaced",), about=name)
    if not waiting:
        yield Ok()


@check("pki.loaded_before_renewal", on="masters", needs=("pki", "kubelet"))
def loaded_before_renewal(node: Node, cluster: Cluster) -> Verdict:
    """An additional static pod, for example kube-vip, uses a kubeconfig or certificate that was renewed after the pod
    started.

    Repair: reported only, with the times; the pod is not restarted.
    """
    pods = [p for p in (node.kubelet.pods if node.kubelet is not None else ()) if p.began]
    old = []
    for pod in pods:
        newer = [c for c in managed(node) if c.state == "ok" and c.mtime > pod.began + 2 and mount_of(pod, c.path)]
        if newer:
            last = max(c.mtime for c in newer)
            renewed = age(datetime.fromtimestamp(last, timezone.utc), cluster.now)
            began = age(datetime.fromtimestamp(pod.began, timezone.utc), cluster.now)
            line = f"{pod.pod} has been running since {began}; {', '.join(c.path for c in newer)} modified {renewed}"
            old.append((pod.pod, line))
    if not old:
        return Ok() if pods else NotApplicable("no additional static pod runs on this node")
    return Found(
        "warning",
        f"{', '.join(name for name, __ in old)} may still use the old certificates: restart when convenient",
        tuple(line for __, line in old),
    )
