"""Control plane nodes whose etcd members belong to different clusters, and how these clusters differ. Pure."""

from __future__ import annotations

from collections.abc import Iterator

from ..._inspect.etcd.etcd import EtcdFacts
from ...model import Cluster, Node, facts_of, once
from ..common.enumerations import briefly
from ..views.etcd_corruption import by_cluster
from ..views.etcd_membership import condition, runs_alone
from ..views.etcd_unused import runs_elsewhere
from ..views.node_names import named_twice
from ..views.rbac import started_empty

__all__ = ["clusters", "differences", "wrong_cluster"]


@once
def clusters(cluster: Cluster) -> list[list[str]]:
    """Return the nodes of each cluster that answers.

    The ID alone does not tell them apart: etcd derives it from the members, so all restores with the same options get
    the same one. A member that has started empty beside the others has a finding of its own.
    """
    found: list[list[str]] = []
    for names in by_cluster(cluster).values():
        alone = [name for name in names if name not in named_twice(cluster) and _is_apart(cluster.node(name), cluster)]
        found += filter(None, ([name for name in names if name not in alone], *([name] for name in alone)))
    return found


@once
def wrong_cluster(cluster: Cluster) -> str:
    """Return why a kubelet that starts now may find a cluster without its pods and stop them, or ""."""
    if started_empty(cluster):
        return "the API server has a new, empty cluster"
    return "the API servers have different clusters" if len(clusters(cluster)) > 1 else ""


def _is_apart(node: Node, cluster: Cluster) -> bool:
    """Return whether the node's member runs alone and its condition in this cluster is unknown."""
    return runs_alone(node, cluster) and condition(node, cluster).state == "unknown" and not runs_elsewhere(node)


def differences(cluster: Cluster) -> Iterator[str]:
    """Yield one line that describes each cluster, from the facts of its first node."""
    firsts = {", ".join(names): facts_of(cluster.node(names[0]), EtcdFacts) for names in clusters(cluster)}
    for names, facts in firsts.items():
        if facts.status is None:
            continue
        parts = [f"revision {facts.status.revision}", *([] if facts.objects is None else [f"{facts.objects} objects"])]
        parts.append(f"members {' '.join(m.title for m in facts.members) or 'unknown'}")
        line = f"{names}: cluster {facts.status.cluster_id}, {', '.join(parts)}"
        own = _only_in(facts, [other for other in firsts.values() if other is not facts])
        yield f"{line}; only here: {briefly(own)}" if own else line


def _only_in(facts: EtcdFacts, others: list[EtcdFacts]) -> list[str]:
    """Return the objects that were created in this cluster only, the newest first.

    An object from before the split has the same revision in all clusters.
    """
    theirs = [other.newest for other in others if other.newest is not None]
    if facts.newest is None or len(theirs) < len(others):
        return []
    known_from = max(each.complete_from for each in theirs)
    own = {name: at for name, at in facts.newest.created.items() if at >= known_from}
    names = (name for name in own if not any(name in each.created for each in theirs))
    return sorted(names, key=lambda name: -own[name])
