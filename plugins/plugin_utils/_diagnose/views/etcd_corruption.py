"""Which etcd members have the same data. Pure.

The leader collected a hash of each member's data at one revision. Under the CORRUPT alarm, etcd rejects all requests,
so that nothing changes, and each member's own hash is compared. A member that never reaches that revision has no
hash, so the revisions are compared, too.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ..._inspect.etcd.etcd_content import LATELY, NO_HASH, SMALL
from ..._inspect.etcd.etcd_earlier import comparable
from ..._inspect.etcd.etcd_gateway import Member, Status
from ..._inspect.records import to_int
from ...model import Cluster, Node, once
from ..common.failure_rules import search
from .comparisons import comparison_of, differences_of

__all__ = [
    "DIFFERS",
    "Agreement",
    "agreement",
    "alarmed",
    "by_cluster",
    "is_asked_for",
    "is_corrupt",
    "must_be_compared",
    "revision_lines",
    "why_not_compared",
]

DIFFERS = "its data differs from that of a majority of the members"
_CONSENT = "etcd.data_corrupt"
_VARIABLE = "kuberevive_etcd_compare"


@dataclass(frozen=True)
class Agreement:
    """Which control plane nodes have the same etcd data, and which differ."""

    # the largest group with the same data
    same: tuple[str, ...] = ()
    # whose data differs from theirs, by its hash or, if it does not answer, by the alarm
    other: tuple[str, ...] = ()
    voters: tuple[Member, ...] = ()
    # by name
    hashes: tuple[tuple[str, str], ...] = ()

    @property
    def is_majority(self) -> bool:
        """Return whether the members with the same data are a quorum, and more than one."""
        return len(self.same) > max(len(self.voters) // 2, 1)


@once
def agreement(cluster: Cluster) -> Agreement:
    """Group the members by their data hashes, or by cluster ID if there are several clusters."""
    groups: dict[str, list[str]] = {}
    compared = _by_revision(cluster) or _compared(cluster)
    voters: tuple[Member, ...] = ()
    accused: set[str] = set()
    clusters = by_cluster(cluster)
    for node in cluster.etcd_hosts:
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
    for node in cluster.etcd_hosts:
        if node.etcd is not None and not node.etcd.data_hash and wrong & set(node.etcd.peer_urls):
            other.append(node.name)
    hashes = tuple((name, data) for data, names in groups.items() for name in names)
    return Agreement(tuple(same), tuple(other), voters, hashes)


def alarmed(cluster: Cluster, alarm: str) -> Node | None:
    """Return the first master whose member reports the alarm: CORRUPT or NOSPACE."""
    for node in cluster.etcd_hosts:
        status = node.etcd.status if node.etcd is not None else None
        if status is not None and status.has_alarm(alarm):
            return node
    return None


def by_cluster(cluster: Cluster) -> dict[str, list[str]]:
    """Map each cluster ID to the control plane nodes whose members answer with that ID."""
    found: dict[str, list[str]] = {}
    for node in cluster.etcd_hosts:
        if node.etcd is not None and node.etcd.status is not None:
            found.setdefault(node.etcd.status.cluster_id, []).append(node.name)
    return found


def _goes_on(names: list[str], cluster: Cluster) -> bool:
    """Return whether these members have a quorum, and nobody else has one at a higher revision."""
    with_quorum = {
        n.name: n.etcd.status.revision for n in cluster.etcd_hosts if n.etcd and n.etcd.status and n.etcd.linearizable
    }
    others = max((revision for name, revision in with_quorum.items() if name not in names), default=0)
    return all(with_quorum.get(name, -1) >= others for name in names)


def _compared(cluster: Cluster) -> dict[str, str]:
    """Return the hashes that the leader collected, by member ID, or {} if they are not comparable.

    Hashes of different versions or compacted revisions are not, nor are earlier hashes with those under the alarm.
    """
    known = [node.etcd for node in cluster.etcd_hosts if node.etcd is not None and node.etcd.status is not None]
    versions = {facts.status.version for facts in known if facts.status is not None}
    ids = {facts.status.member_id for facts in known if facts.status is not None}
    reported = max(map(comparable, known), key=lambda each: len(ids & each.keys()), default={})
    return reported if len(versions) == 1 and not any(facts.data_hash for facts in known) else {}


def _by_revision(cluster: Cluster) -> dict[str, str]:
    """Return a name for each member's data by member ID, if some have different revisions at the same raft index.

    Members have the same name if they differ from the same others, and have no hashes that tell them apart.
    """
    known = {n.name: n.etcd for n in cluster.etcd_hosts if n.etcd is not None and n.etcd.status is not None}
    made = {host: comparison_of(cluster, "members", host) for host in known}
    rivals = {host: [odd.thing for odd in own.differences] for host, own in made.items() if own and not own.unread}
    if not any(rivals.values()) or any(facts.data_hash for facts in known.values()):
        return {}
    hashes = max((dict(facts.hashes) for facts in known.values()), key=len)
    statuses = _serving(cluster)
    ids = {host: status.member_id for host, status in statuses.items() if host in rivals}
    named = {}
    for host, member in ids.items():
        alike = [peer for peer in ids if rivals[peer] == rivals[host]]
        kinds = {(statuses[peer].version, hashes.get(ids[peer], "").partition("@")[2]) for peer in alike}
        own = hashes.get(member, "") if len(kinds) == 1 else ""
        named[member] = f"{own or 'unknown'} (revision unlike that of {', '.join(rivals[host]) or 'no other member'})"
    return named


def revision_lines(cluster: Cluster) -> list[str]:
    """Return a sentence for each two members of which one had the lower revision in the later read."""
    return [
        f"{node.name} answered with revision {odd.own} after {odd.thing} had answered with {odd.other}, "
        "although both had applied the same log"
        for node in cluster.etcd_hosts
        for odd in differences_of(cluster, "members", node.name)
        if to_int(odd.own) < to_int(odd.other)
    ]


def is_asked_for(settings: Mapping[str, Any]) -> bool:
    """Return whether the operator wants the members compared at any size, by the variable or by the consent."""
    wanted = str(settings.get(_VARIABLE)).lower() in ("true", "yes", "on", "1")
    return wanted or _CONSENT in (settings.get("kuberevive_allow") or ())


def _serving(cluster: Cluster) -> dict[str, Status]:
    """Return the status of each member that serves linearizable reads, by host."""
    return {n.name: n.etcd.status for n in cluster.etcd_hosts if n.etcd and n.etcd.status and n.etcd.linearizable}


def _errors(cluster: Cluster) -> dict[str, str]:
    """Map each node whose member serves reads but sent no hash to the reason."""
    told = dict(each for node in cluster.etcd_hosts if node.etcd for each in node.etcd.hash_errors)
    return {name: told[status.member_id] for name, status in _serving(cluster).items() if status.member_id in told}


def _was_restarted(cluster: Cluster) -> bool:
    """Return whether a member was started lately, as after a power loss."""
    starts = (n.etcd.fsyncs.started - (n.clock_skew or 0) for n in cluster.etcd_hosts if n.etcd and n.etcd.fsyncs)
    return any(cluster.now.timestamp() - start < LATELY for start in starts)


def must_be_compared(cluster: Cluster) -> bool:
    """Return whether there is a reason to doubt that the members have the same data, and their versions can tell."""
    errors = _errors(cluster)
    if len({status.version for status in _serving(cluster).values()}) != 1 or NO_HASH in errors.values():
        return False
    return _was_restarted(cluster) or bool(errors and is_asked_for(cluster.settings))


def why_not_compared(cluster: Cluster) -> str:
    """Return why the data of the members that serve reads was not compared, or "" if it was or there is only one."""
    serving, errors = _serving(cluster), _errors(cluster)
    left = [name for name in serving if name not in dict(agreement(cluster).hashes)]
    if len(serving) < 2 or not left:
        return ""
    if len({status.version for status in serving.values()}) > 1:
        return "the hashes of different etcd versions cannot be compared"
    is_large = any((status.in_use or status.db_size) >= SMALL for status in serving.values())
    if is_large and not errors and not is_asked_for(cluster.settings):
        return (
            f"{SMALL >> 20} MiB of etcd data or more are only compared within a day after a member was seen to start; "
            f"to compare them now: -e {_VARIABLE}=true"
        )
    named = ", ".join(f"{name} ({errors[name]})" if name in errors else name for name in left)
    advice = "compare the members with: etcdctl endpoint hashkv --cluster --rev REVISION"
    if any(search(error, "timed_out") for error in errors.values()):
        advice = f"allow more time with -e kuberevive_time_factor=3, or {advice}"
    return f"the leader reported no comparable hash for {named}; {advice}"


def is_corrupt(node: Node, cluster: Cluster) -> bool:
    """Return whether the node's data differs from a majority's, and the operator has agreed to give it up."""
    found = agreement(cluster) if _CONSENT in cluster.allow else Agreement()
    return found.is_majority and node.name in found.other
