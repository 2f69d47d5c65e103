"""Decides whether etcd's CORRUPT alarm may be disarmed. Pure."""

from __future__ import annotations

from ..._diagnose.etcd.etcd_stale_members import gone_hosts
from ..._diagnose.views.etcd_corruption import agreement
from ..._diagnose.views.etcd_membership import LOST, condition
from ..._inspect.etcd.etcd import EtcdFacts
from ...model import Cluster, Finding, Node, facts_of
from ..clients.etcd_args import PeerArgs, peer_args
from ..registry import Planned, Refuse

__all__ = ["DisarmArgs", "plan_disarm"]

_CONSENT = "etcd.data_corrupt"


class DisarmArgs(PeerArgs):
    urls: list[str]
    silent: list[str]


def plan_disarm(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[DisarmArgs]:
    """Plan to disarm the CORRUPT alarm. Refuse unless a majority has the same data, and all others are stopped."""
    found = agreement(cluster)
    if not found.is_majority:
        raise Refuse(
            f"only {len(found.same)} of {len(found.voters)} etcd members are known to have the same data: "
            "an operator must decide which is right"
        )
    same, stopped = ", ".join(found.same), [name for name in found.other if _is_stopped(cluster.node(name), cluster)]
    other = ", ".join(name for name in found.other if name not in stopped)
    if other and _CONSENT not in cluster.allow:
        known = ((name, facts_of(cluster.node(name), EtcdFacts).status) for name in (*found.other, *found.same))
        revisions = ", ".join(
            f"{name} is at revision {status.revision}" for name, status in known if status is not None
        )
        raise Refuse(
            f"the etcd data of {other} differs from that of {same}, which is the same: {revisions}",
            _CONSENT,
        )
    if other:
        raise Refuse(f"the etcd member of {other} has to be stopped first", later=True)
    urls = {url for name in found.same for url in facts_of(cluster.node(name), EtcdFacts).peer_urls}
    rest = [member for member in found.voters if not urls & set(member.peer_urls)]
    out = {
        url for n in cluster.etcd_hosts if n.etcd is not None and _is_stopped(n, cluster) for url in n.etcd.peer_urls
    }
    gone = gone_hosts(found.voters, cluster)
    if unknown := [m.title for m in rest if not out & set(m.peer_urls) and m.id not in gone]:
        raise Refuse(
            f"the etcd data of {', '.join(unknown)} could not be compared with that of {same}: "
            "make sure that it answers"
        )
    title = f"disarm the CORRUPT alarm of etcd, because the data of {same} is the same"
    members = [url for name in found.same for url in facts_of(cluster.node(name), EtcdFacts).client_urls[:1]]
    silent = [url for member in rest for url in (*member.client_urls, *member.peer_urls)]
    return Planned(title, {**peer_args(node), "urls": members, "silent": silent})


def _is_stopped(node: Node, cluster: Cluster) -> bool:
    """Return whether the node's member is lost, silent, and held until it is replaced."""
    facts = facts_of(node, EtcdFacts)
    return bool(facts.manifest_held) and facts.status is None and condition(node, cluster).state in LOST
