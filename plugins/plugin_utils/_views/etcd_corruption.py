"""Which etcd members have the same data. Pure.

The leader collected a hash of each member's data at one revision. Under the CORRUPT alarm, etcd rejects all requests, so that nothing
changes, and each member's own hash is compared.
"""

from __future__ import annotations

from dataclasses import dataclass

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.etcd import EtcdFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.etcd_gateway import Member
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node, once

__all__ = [
    "DIFFERS",
    "Agreement",
    "agreement",
    "alarmed",
    "by_cluster",
    "has_compared_all",
    "is_corrupt",
    "why_not_compared",
]

DIFFERS = "its data differs from that of a majority of the members"
_CONSENT = "etcd.data_corrupt"
_MOST = 256  # MiB of data, as in kr_etcd_hashes


@dataclass(frozen=True)
class Agreement:
    """Names of control plane nodes, and the members that the cluster counts."""

    same: tuple[str, ...] = ()  # the largest group with the same data
    other: tuple[str, ...] = ()  # whose data differs from theirs, by its hash or, if it does not answer, by the alarm
    voters: tuple[Member, ...] = ()
    hashes: tuple[tuple[str, str], ...] = ()  # by name

    @property
    def is_majority(self) -> bool:
        """Whether those with the same data are a quorum, and more than one."""
        return len(self.same) > max(len(self.voters) // 2, 1)


@once
def agreement(cluster: Cluster) -> Agreement:
    """By what each member says of its own data. Those of different clusters have nothing in common."""
    groups: dict[str, list[str]] = {}
    compared = _compared(cluster)
    voters: tuple[Member, ...] = ()
    accused: set[str] = set()
    clusters = by_cluster(cluster)
    for node in cluster.masters:
        if node.etcd is None or node.etcd.status is None:
            continue
        accused |= node.etcd.status.accused
        voters = max(voters, tuple(member for member in node.etcd.members if not member.learner), key=len)
        own = node.etcd.data_hash or compared.get(node.etcd.status.member_id)
        if found := f"cluster {node.etcd.status.cluster_id}" if len(clusters) > 1 else own:
            groups.setdefault(found, []).append(node.name)
    same = max(groups.values(), key=len, default=[])
    if len(clusters) > 1 and not _goes_on(same, cluster):
        same = []  # an operator must decide which is the real cluster
    other = [name for group in groups.values() if group is not same for name in group]
    wrong = {url for member in voters if member.id in accused for url in member.peer_urls}
    for node in cluster.masters:
        if node.etcd is not None and not node.etcd.data_hash and wrong & set(node.etcd.peer_urls):
            other.append(node.name)
    hashes = tuple((name, data) for data, names in groups.items() for name in names)
    return Agreement(tuple(same), tuple(other), voters, hashes)


def alarmed(cluster: Cluster, alarm: str) -> Node | None:
    """The first master whose member reports the alarm: CORRUPT or NOSPACE."""
    for node in cluster.masters:
        status = node.etcd.status if node.etcd is not None else None
        if status is not None and status.has_alarm(alarm):
            return node
    return None


def by_cluster(cluster: Cluster) -> dict[str, list[str]]:
    """Names of the control plane nodes whose members answer, by the ID of their cluster."""
    found: dict[str, list[str]] = {}
    for node in cluster.masters:
        if node.etcd is not None and node.etcd.status is not None:
            found.setdefault(node.etcd.status.cluster_id, []).append(node.name)
    return found


def _goes_on(names: list[str], cluster: Cluster) -> bool:
    """Whether these members have a quorum, and nobody else has one at a higher revision."""
    with_quorum = {
        n.name: n.etcd.status.revision for n in cluster.masters if n.etcd and n.etcd.status and n.etcd.linearizable
    }
    others = max((revision for name, revision in with_quorum.items() if name not in names), default=0)
    return all(with_quorum.get(name, -1) >= others for name in names)


def _compared(cluster: Cluster) -> dict[str, str]:
    """Hashes by member ID, as collected by the leader. Those of different versions, or of data that was not compacted up to the same
    revision, are not comparable, with each other or with current ones under the alarm.
    """
    known = [node.etcd for node in cluster.masters if node.etcd is not None and node.etcd.status is not None]
    versions = {facts.status.version for facts in known if facts.status is not None}
    ids = {facts.status.member_id for facts in known if facts.status is not None}
    reported = max((facts.hashes for facts in known), key=lambda each: len(ids & dict(each).keys()), default=())
    compacted = {data.partition("@")[2] for __, data in reported}
    is_comparable = len(versions) == len(compacted) == 1 and not any(facts.data_hash for facts in known)
    return dict(reported) if is_comparable else {}


def has_compared_all(facts: EtcdFacts) -> bool:
    """Whether it has a hash of each member that it lists. After a power loss, some of them answer only later in the run."""
    return bool(facts.members) and {member.id for member in facts.members} <= dict(facts.hashes).keys()


def why_not_compared(cluster: Cluster) -> str:
    """Empty if the data of all members that serve reads was compared, or there is only one."""
    serving = {n.name: n.etcd.status for n in cluster.masters if n.etcd and n.etcd.status and n.etcd.linearizable}
    left = [name for name in serving if name not in dict(agreement(cluster).hashes)]
    if len(serving) < 2 or not left:
        return ""
    if len({status.version for status in serving.values()}) > 1:
        return "the hashes of different etcd versions cannot be compared"
    why = f"the leader reported no comparable hash for {', '.join(left)}"
    if any(status.in_use > _MOST << 20 for status in serving.values()):
        why = f"more than {_MOST} MiB of etcd data are not read for a comparison"
    return f"{why}; compare the members with: etcdctl endpoint hashkv --cluster --rev REVISION"


def is_corrupt(node: Node, cluster: Cluster) -> bool:
    """Whether its data differs from that of a majority, and the operator has agreed that theirs is right."""
    found = agreement(cluster) if _CONSENT in cluster.allow else Agreement()
    return found.is_majority and node.name in found.other
