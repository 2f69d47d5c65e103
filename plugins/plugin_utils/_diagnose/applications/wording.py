"""Say in words what an account has. Pure."""

from __future__ import annotations

from datetime import datetime, timezone

from ..._inspect.applications.applications import Workload
from ...model import Cluster
from ..common.enumerations import briefly
from ..common.sizes import age
from .accounts import Account
from .silence import silent_nodes

__all__ = ["how_many", "since_when", "state_of", "time_of", "title_of"]


def title_of(workload: Workload) -> str:
    """Return the kind and the name."""
    return f"{workload.kind} {workload.name}"


def how_many(workload: Workload) -> str:
    """Say what the workload lacks, as the predicate of a sentence."""
    if workload.kind == "Pod":
        return "does not run"
    return f"has {workload.ready} of {workload.wanted} ready pods"


def time_of(epoch: int) -> datetime | None:
    """Convert epoch seconds, of which 0 means unknown."""
    return datetime.fromtimestamp(epoch, timezone.utc) if epoch else None


def since_when(account: Account, cluster: Cluster) -> str:
    """Return "since TIME (AGE)", or "" if that is unknown."""
    return f"since {age(time_of(account.since), cluster.now)}" if account.since else ""


def state_of(account: Account, cluster: Cluster, *, with_peers: bool = False) -> str:
    """Return the state of the workload's pod and its place, mostly in the words of kubectl.

    with_peers: also name the nodes of its other pods that are in this state.
    """
    workload, pod = account.workload, account.pod
    if workload.has_stopped:
        return "it is stopped, and nothing starts it"
    if pod is None:
        is_short = workload.ready + len(workload.unready_on) < workload.wanted
        lack = "pods are not created" if is_short else "its pods do not count as ready yet"
        return lack if workload.is_examined else "its pods were not read"
    if account.unbound_claim:
        return f"not scheduled, and its claim {account.unbound_claim} has no volume"
    if not pod.node:
        return "not scheduled"
    if pod.node in silent_nodes(cluster):
        return f"no kubelet reports on {pod.node}"
    if any(container.is_on_probation for container in pod.containers):
        return f"has just started again after crashes on {pod.node}"
    if account.lacks_image and pod.status == "CrashLoopBackOff":
        return f"cannot pull its image on {pod.node}"
    nodes = {pod.node}
    if with_peers:
        alike = (peer.node for peer in workload.pods if peer.node and peer.status == pod.status)
        nodes.update(node for node in alike if node not in silent_nodes(cluster))
    return f"{'runs, but is not ready' if pod.status == 'Running' else pod.status} on {briefly(sorted(nodes))}"
