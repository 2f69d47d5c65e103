"""When a comparison is due. Each occasion is a sign in the facts that every run has, or a failure. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import permutations

from ..._inspect.comparisons.views import Subject
from ..._inspect.etcd.etcd_content import LATELY, NO_HASH
from ..._inspect.etcd.etcd_earlier import comparable
from ..._inspect.etcd.etcd_gateway import Status
from ...model import Cluster, Finding, Node, once
from ..common.clues import SYMPTOM_CODES
from ..views.comparisons import comparison_of
from ..views.leases import heartbeats
from ..views.working_apiservers import serving
from .hidden import FOLLOWS, pods_without_container

__all__ = [
    "FOLLOWING",
    "due_comparisons",
    "etcd_age",
    "is_early",
    "may_have_gone_back",
    "members",
    "node_object",
    "stale_hosts",
]

# The subjects whose own view follows the other one, with a delay.
FOLLOWING: tuple[Subject, ...] = ("cache", "pods", "services")
_MOST = 20  # hosts of one subject, until a view is proven to be stale
_UNNOTICED = 10  # seconds after which a kubelet has reported on a new pod
_RECONNECTED = 75  # seconds; a client that has lost its server tries again within a minute
_UNTIL_SERVING = 45  # seconds from the start of an API server until it serves, on a slow node
_RAISED = 10**9  # what a restore adds to the revision, so that all clients list again


def due_comparisons(
    cluster: Cluster, findings: Sequence[Finding], symptoms: Sequence[Finding]
) -> Iterator[tuple[Subject, str]]:
    """Yield each subject with a host on which its views have to be read. `symptoms` are those without a cause."""
    reachable = [node.name for node in cluster.hosts if node.reachable and not node.distribution]
    failing = {f.host for f in findings if f.code in SYMPTOM_CODES and f.severity == "critical" and not f.cause}
    failing |= {symptom.host for symptom in symptoms}
    # What a hidden store causes looks like a fault with a repair of its own, which would write to that store.
    of_stores = {f.host for f in findings if any(f.code in codes for codes in FOLLOWS.values())}
    of_stores |= {node.name for node in cluster.nodes if pods_without_container(node)}
    # One stale view is a reason to doubt all others.
    is_general = may_have_gone_back(cluster) or bool(stale_hosts(cluster))
    masters = [node.name for node in serving(cluster) if node_object(cluster, node.name)]
    clients = sorted(_clients(cluster), key=lambda node: not (_is_behind(node, cluster) or node.name in failing))
    wanted: dict[Subject, list[str]] = {
        "members": list(members(cluster)) if _members_may_differ(cluster) else [],
        "cache": masters if is_general or symptoms else [],
        "pods": [node.name for node in clients if is_general or symptoms or _is_behind(node, cluster)],
        "services": [node.name for node in clients if is_general or symptoms],
        "files": [host for host in reachable if host in failing or host in of_stores],
        "limits": [host for host in reachable if host in failing],
    }
    for subject, hosts in wanted.items():
        chosen = hosts if subject in FOLLOWING and stale_hosts(cluster) else hosts[:_MOST]
        yield from ((subject, host) for host in chosen if comparison_of(cluster, subject, host) is None)


@once
def stale_hosts(cluster: Cluster) -> frozenset[str]:
    """Return the hosts on which this run has proven a view of the API to be stale, even if that is repaired by now."""
    made = cluster.comparisons.items()
    return frozenset(host for (subject, host), result in made if subject in FOLLOWING and result.has_differed)


def node_object(cluster: Cluster, host: str) -> str:
    """Return the name of the host's Node object, or ""."""
    beats = heartbeats(cluster)
    found = beats.object(cluster.node(host)) if beats else None
    return found.name if found else ""


def _clients(cluster: Cluster) -> list[Node]:
    """Return the nodes that work and reach the API. Of any other, an outdated view is no news."""
    beats = heartbeats(cluster)
    if beats is None or not serving(cluster):
        return []
    healthy = (node for node in cluster.nodes if node.reachable and node.kubelet and node.kubelet.healthy)
    return [node for node in healthy if beats.is_healthy(node_object(cluster, node.name))]


def _is_behind(node: Node, cluster: Cluster) -> bool:
    """Tell whether the node's kubelet seems to have missed that a pod has come or gone."""
    if node.kubelet is None:
        return False
    pods, canary = node.kubelet.needs.pods, cluster.pod_canaries.get(node.name)
    waiting = (pod for pod in pods.waiting if pod.age >= _UNNOTICED)
    is_unnoticed = any(pod.status in ("Pending", "Terminating") for pod in waiting)
    return is_unnoticed or bool(pods.unlisted) or bool(canary and canary.not_started)


@once
def members(cluster: Cluster) -> dict[str, Status]:
    """Return the status of each member that serves linearizable reads, by host; none of several clusters."""
    facts = {node.name: node.etcd for node in cluster.etcd_hosts if node.etcd and not node.etcd.closed}
    found = {host: etcd.status for host, etcd in facts.items() if etcd.status and etcd.linearizable}
    is_one = len({status.cluster_id for status in found.values()}) == 1
    return found if is_one and len({status.member_id for status in found.values()}) == len(found) else {}


def _members_may_differ(cluster: Cluster) -> bool:
    """Tell whether the hashes leave a doubt, or were not made while the revisions do not fit the raft indexes."""
    statuses = members(cluster).values()
    facts = [etcd for host in members(cluster) if (etcd := cluster.node(host).etcd)]
    if len(statuses) < 2 or any({status.member_id for status in statuses} <= comparable(etcd).keys() for etcd in facts):
        return False
    has_failed = any(etcd.hashes or set(dict(etcd.hash_errors).values()) - {NO_HASH} for etcd in facts)
    # Each entry of the log raises the revision by one at most.
    return has_failed or any(
        one.revision - other.revision > max(one.raft_index - other.raft_index, 0)
        for one, other in permutations(statuses, 2)
    )


@once
def etcd_age(cluster: Cluster) -> float | None:
    """Return the seconds since the oldest process of etcd started, or None if that is unknown."""
    nodes = (cluster.node(host) for host in members(cluster))
    starts = [node.etcd.fsyncs.started - (node.clock_skew or 0) for node in nodes if node.etcd and node.etcd.fsyncs]
    return cluster.now.timestamp() - min(starts) if starts and min(starts) > 0 else None


@once
def may_have_gone_back(cluster: Cluster) -> bool:
    """Tell whether etcd was lately started with the data of a snapshot, and with its old revision.

    A restore keeps the revision and begins a new log. Only then can there be more revisions than entries.
    """
    age, statuses = etcd_age(cluster), members(cluster).values()
    is_restored = any(0 < status.raft_index < status.revision < _RAISED for status in statuses)
    return is_restored and age is not None and age < LATELY


def is_early(cluster: Cluster, subject: Subject, host: str, age: int | None) -> bool:
    """Tell whether a process at either end of a watch has only just started. `age` is that of the watching one."""
    if subject not in FOLLOWING:
        return False
    kubelet, servers = cluster.node(host).kubelet, (node.apiserver for node in serving(cluster))
    if any(0 <= api.now - api.started < _UNTIL_SERVING + _RECONNECTED for api in servers if api and api.started):
        return True
    ages = (etcd_age(cluster), kubelet.active_for if subject == "pods" and kubelet else age)
    return any(seconds is not None and 0 <= seconds < _RECONNECTED for seconds in ages)
