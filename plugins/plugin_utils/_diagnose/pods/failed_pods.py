"""The pods without a controller that their node has ended, and that nobody will start again. Pure."""

from __future__ import annotations

from ..._inspect.applications.applications import Pod
from ..._inspect.host.host import Unfinished
from ...model import Cluster, Node, once
from ..applications.accounts import Account, accounts
from ..applications.outages import DAY
from ..applications.silence import silent_nodes
from ..common.failure_rules import search
from ..common.unfinished import unfinished

__all__ = ["failed_pods", "half_made", "why_not_again"]

_MARK = "pod-"  # followed by NAMESPACE.NAME: see pod_again.sh


@once
def failed_pods(cluster: Cluster) -> dict[str, Pod]:
    """Map NAMESPACE/NAME to each such pod, unless it was evicted or shut down long before any outage."""
    bare = (account for account in accounts(cluster).values() if account.workload.kind == "Pod")
    return {account.pod.name: account.pod for account in bare if account.pod and _is_victim(account, cluster)}


def _is_victim(account: Account, cluster: Cluster) -> bool:
    pod = account.pod
    if pod is None or pod.owner or pod.deleted or pod.phase not in ("Failed", "Succeeded"):
        return False
    # A server that is shut down exits with 0, too, but it has not completed.
    if pod.phase == "Succeeded" and pod.restart_policy != "Always":
        return False
    why = f"{pod.reason}: {pod.message}"
    if search(why, "pod_ended_by_itself"):
        return False
    if search(why, "pod_turned_away"):  # a pod that has never run may ask for what its node does not have
        return not account.is_unrelated or _has_run(pod, cluster)
    is_recent = not account.is_unrelated or cluster.now.timestamp() - account.since < DAY
    return is_recent and (pod.restart_policy == "Always" or bool(search(why, "pod_ended_by_node")))


def _has_run(pod: Pod, cluster: Cluster) -> bool:
    """Tell whether the pod's node has a record of a start. The status of a pod that is turned away loses all times."""
    runs = cluster.applications.nodes.get(pod.node) if cluster.applications else None
    return runs is not None and any(runs.starts.get(f"{pod.uid}/{container.name}") for container in pod.containers)


def why_not_again(pod: Pod, cluster: Cluster) -> str:
    """Return why the pod must not be made again, or ""."""
    if pod.restart_policy == "Never":
        return "its restartPolicy is Never, so its work may not be safe to do twice"
    if pod.claims and pod.node in silent_nodes(cluster):
        return f"{pod.node} does not report, and may still have its volumes"
    return ""


def half_made(node: Node, cluster: Cluster) -> dict[str, Unfinished]:
    """Map NAMESPACE/NAME to the mark of each pod that a run has saved on this node, and may not have made again."""
    names = [mark.name for mark in (node.host.unfinished if node.host else ()) if mark.name.startswith(_MARK)]
    marks = reversed(unfinished(node, cluster, names))
    return {mark.name.removeprefix(_MARK).replace(".", "/", 1): mark for mark in marks}
