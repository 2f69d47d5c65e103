"""What the masters' facts say together: which members are good, which are lost, and whether a quorum can be had. Pure.

The data on disk outweighs a service's response: a member that is only silent (expired certificate, stopped
kubelet) is not lost.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from typing import Literal

from ..._inspect.etcd.etcd import EtcdFacts
from ..._inspect.etcd.etcd_gateway import Member
from ..._inspect.text.flags import initial_members
from ...model import Cluster, Node, once
from ..common.failure_rules import matching, search
from ..common.node_gates import is_gone
from .etcd_access import no_reference
from .etcd_corruption import DIFFERS, is_corrupt
from .etcd_log import inconsistent_consent, is_blank, is_database_damaged, log_verdict, short_wal, shown
from .etcd_servers import hosts_of, own_names, uses_others
from .etcd_unused import missing_mounts, runs_elsewhere

__all__ = [
    "LOST",
    "REVISION_SLACK",
    "Condition",
    "Quorum",
    "condition",
    "elsewhere",
    "entry_of",
    "fillable",
    "has_no_member",
    "is_first",
    "is_rogue",
    "kubelet_is_running",
    "may_start_empty",
    "namesake",
    "never_started",
    "not_of_cluster",
    "quorum",
    "quorum_members",
    "reference",
    "runs_alone",
]

# good: data that can start. empty: no data at all. unusable: data that etcd can't or mustn't start from.
# removed: the cluster has removed it. rogue: runs as a new, empty cluster. unknown: not inspected. none: no etcd here.
# gone: the operator says that the machine will not come back.
State = Literal["good", "empty", "unusable", "removed", "rogue", "unknown", "none", "gone"]
LOST: tuple[State, ...] = ("empty", "unusable", "removed", "rogue")  # must not be started before it is replaced

_ROGUE_REVISION = 1000  # an apiserver on an empty etcd writes some 300
REVISION_SLACK = 1000  # changes that may be made between the inspections of two nodes

_NEWER = "newer than that of the quorum"
_RESTORING = "restoring"  # stopped by a run that was about to restore etcd from the data of another node
_KEPT: dict[str, State] = {"empty": "empty", "unusable": "unusable", "removed": "removed", "rogue": "rogue"}


@dataclass(frozen=True)
class Condition:
    """The judged state of one master's member, with the evidence."""

    node: Node
    state: State
    evidence: tuple[str, ...] = ()
    # its disk holds no data that clients wrote
    disposable: bool = False
    # its data differs from that of a majority of the members
    differs: bool = False
    # it has changes that the quorum lacks
    has_more: bool = False
    # it lacks what it had acknowledged
    is_rolled_back: bool = False
    # etcd could not read the database itself
    is_database_damaged: bool = False
    # etcd exits because its data differs from that of a peer
    is_inconsistent: bool = False


@dataclass(frozen=True)
class Quorum:
    """The members, counted by their data on disk: a stopped member that can come back is good."""

    voters: int
    good: tuple[str, ...]
    unknown: tuple[str, ...] = ()
    gone: tuple[str, ...] = field(default_factory=tuple)

    @property
    def needed(self) -> int:
        """Return the number of voters that make a majority."""
        return self.voters // 2 + 1

    @property
    def possible(self) -> bool:
        """Return whether the good members alone are a majority."""
        return len(self.good) >= self.needed

    @property
    def hangs_on(self) -> str:
        """Return the names of the uninspected members if the majority depends on them, else ""."""
        return ", ".join(self.unknown) if len(self.good) < self.needed <= len(self.good) + len(self.unknown) else ""


def condition(node: Node, cluster: Cluster) -> Condition:
    """Judge the state of the etcd member on that master."""
    facts = node.etcd
    if is_gone(node, cluster):
        return Condition(node, "gone", ("unreachable, and it will not come back",))
    if not node.reachable or facts is None:
        why = node.why or node.sections.get("etcd", "not inspected")
        return Condition(node, "unknown", (why,))
    if not facts.here:
        return _without_manifest(node, cluster)
    if facts.data_unreadable:
        return Condition(node, "unknown", (f"{facts.data_dir or 'its data directory'}: {facts.data_unreadable}",))
    if not facts.parses:
        why = "is not a valid Pod" if facts.manifest is not None else "lacks the member's name, data directory or peers"
        return Condition(node, "unknown", (f"{facts.source} {why}",))
    if _would_be_new(node, cluster):
        return Condition(node, "good", ("it would have new data",))
    if cluster.would("etcd_quorum_restore"):
        return Condition(node, "removed", ("etcd would be restored from the data of another node",))
    return _by_disk(node, facts, cluster)


def _would_be_new(node: Node, cluster: Cluster) -> bool:
    """Return whether --check has predicted that the node's member is replaced or restored, so its data is obsolete."""
    return cluster.would("etcd_member_replace", node.name) or cluster.would("etcd_quorum_restore", node.name)


def _without_manifest(node: Node, cluster: Cluster) -> Condition:
    """Return the condition of a node without etcd: "unknown" if it may be meant to have a member, else "none"."""
    if any(n.etcd is not None and n.etcd.here for n in cluster.etcd_hosts) and not has_no_member(node, cluster):
        return Condition(
            node, "unknown", ("there is no etcd manifest or unit on this node, but other control plane nodes have one",)
        )
    return Condition(node, "none")


def has_no_member(node: Node, cluster: Cluster) -> str:
    """Return why this master needs no etcd member (its API server uses others, and none is listed for it), or ""."""
    if not uses_others(node) or node.apiserver is None:
        return ""
    names, asked = own_names(node), hosts_of(node.apiserver.etcd_servers)
    peer = reference(cluster, without=node.name)
    listed = peer.etcd.members if peer is not None and peer.etcd is not None else ()
    if any(m.name in names or hosts_of((*m.peer_urls, *m.client_urls)) & names for m in listed):
        return ""
    return f"its API server uses etcd on {', '.join(sorted(asked))}, and no etcd member is registered for this node"


def _by_disk(node: Node, facts: EtcdFacts, cluster: Cluster) -> Condition:
    """Judge a configured member by its files first, then by its answers and its log."""
    where = f"{facts.data_dir}/member"
    if not facts.data_flag:
        return Condition(
            node, "unknown", (f"{facts.source} has no --data-dir, so the location of the data is unknown",)
        )
    if line := runs_elsewhere(node):  # its answers say nothing about its files
        return Condition(node, "unknown", (line,))
    if (facts.status is not None or facts.listening) and facts.wal_files == 0:
        line = (
            f"etcd answers, but {facts.wal_dir} is empty: its data is elsewhere, "
            "or was deleted while etcd was running; do not stop it"
        )
        return Condition(node, "unknown", (line,))
    if any(_is_left_behind(facts, n.etcd) for n in cluster.etcd_hosts if n.name != node.name):
        return Condition(node, "removed", ("etcd was restored from the data of another node",))
    silent = [n.name for n in cluster.etcd_hosts if n.etcd is None and not is_gone(n, cluster)]
    if facts.held_state == _RESTORING and silent:
        return Condition(
            node, "unknown", (f"a run began to restore etcd, and {', '.join(silent)} could not be inspected",)
        )
    if facts.held_state in _KEPT:
        return _as_noted(node, facts)
    if is_corrupt(node, cluster):
        return Condition(node, "unusable", (DIFFERS,), differs=True)
    if not facts.data_there and facts.wal_files:
        line = f"{where} does not exist, but its WAL is in {facts.wal_dir} ({facts.wal_files} files)"
        return Condition(node, "unusable", (line, *_member_count_error(facts)))
    if not facts.data_there:
        away = elsewhere(node, facts)
        return Condition(
            node, "empty", (f"{where} does not exist", *away, *_member_count_error(facts)), disposable=not away
        )
    if facts.wal_files == 0:
        line = f"{facts.wal_dir} contains no *.wal file; {where}/snap/db: {facts.db_size} bytes, {_used(facts)} in use"
        nothing = facts.db_size == 0 or is_blank(facts)
        away = elsewhere(node, facts)
        evidence = (line, *away, *_member_count_error(facts))
        return Condition(node, "empty" if nothing else "unusable", evidence, disposable=nothing and not away)
    if facts.linearizable:
        return _answering(node, facts, cluster)
    return _begun_anew(node, facts, cluster) or _by_log(node, facts, cluster)


def _begun_anew(node: Node, facts: EtcdFacts, cluster: Cluster) -> Condition | None:
    """Judge a member that was started on an empty directory with the state "new"; return None for any other.

    Its log has just one entry for each initial member. If the others were once restored from a snapshot, they would
    send it only the changes since then.
    """
    listed = len(initial_members(facts.initial_cluster))
    if listed <= 1 or facts.initial_state == "existing" or not is_blank(facts):
        return None
    if not any(_holds_data(n, False) for n in cluster.etcd_hosts if n.name != node.name):
        return None
    if facts.wal_end is None:
        line = f"its database is blank, and the end of its log in {facts.wal_dir} could not be read"
        return Condition(node, "unknown", (line,)) if _by_log(node, facts, cluster).state == "good" else None
    away = elsewhere(node, facts)
    line = f"it was started on an empty directory: its database is blank, and its log ends at {facts.wal_end}"
    return Condition(node, "empty", (line, *away), disposable=not away) if 0 < facts.wal_end.index <= listed else None


def _by_log(node: Node, facts: EtcdFacts, cluster: Cluster) -> Condition:
    """Judge a member that has files but serves no read, by its log and by a peer's member list."""
    said = log_verdict(facts)
    if said is not None and search(said.line, "etcd_data_differs") and inconsistent_consent(node.name) in cluster.allow:
        return Condition(node, "unusable", (said.line,))
    if said is None and (short := short_wal(facts)) and not _may_catch_up(facts, cluster):
        return Condition(node, "unusable", (short,))
    seen = _by_list(node, facts, cluster) if said is None else _by_line(node, said.state, said.line, said.fresh)
    if (said is None or said.state == "removed") and (more := _ahead_of_quorum(node, facts, cluster, seen.state)):
        return Condition(node, "unusable", (more,), has_more=True)
    return seen


def _may_catch_up(facts: EtcdFacts, cluster: Cluster) -> bool:
    """Return whether a leader may send a member the entries that its short WAL lacks.

    That needs a member with a whole log, and a majority to elect it. Unread or unmounted data may be whole.
    """
    short = {n.name for n in cluster.etcd_hosts if n.etcd and short_wal(n.etcd) and log_verdict(n.etcd) is None}
    others = (n for n in cluster.etcd_hosts if n.name not in short)
    states = ["unknown" if n.etcd and elsewhere(n, n.etcd) else condition(n, cluster).state for n in others]
    listed = len(short) + sum(state != "none" for state in states)
    voters = max(listed, len(facts.known_members))
    whole = sum(state in ("good", "unknown") for state in states) + voters - listed
    return whole > 0 and whole + len(short) > voters // 2


def _by_line(node: Node, state: State, line: str, disposable: bool) -> Condition:
    """Build a condition with one line of etcd's log as its evidence."""
    return replace(
        Condition(node, state, (line,), disposable),
        has_more=bool(search(line, "etcd_conflict")),
        is_rolled_back=bool(search(line, "etcd_leader_ahead", "etcd_wal_behind")),
        is_database_damaged=is_database_damaged(line),
        is_inconsistent=bool(search(line, "etcd_data_differs")),
    )


def _as_noted(node: Node, facts: EtcdFacts) -> Condition:
    """Return the condition that the hold noted: log and answers ended with the hold, and the data is unchanged.

    The note of a hold is a line of evidence, in all releases. So DIFFERS and _NEWER are a stored format, and must stay
    as they are.
    """
    line, is_new = facts.held_line, facts.held_state == "empty" and not elsewhere(node, facts)
    seen = _by_line(node, _KEPT[facts.held_state], line, is_new)
    return replace(seen, differs=line == DIFFERS, has_more=seen.has_more or _NEWER in line)


def _ahead_of_quorum(node: Node, facts: EtcdFacts, cluster: Cluster, state: State) -> str:
    """Return evidence that a stopped member has a revision that the quorum has not reached, or "".

    Such a revision means that the running members were rolled back. The stopped member has the longer log, so it could
    become the leader when it starts, and the running members would then stop.

    A healthy member that wrote after the running members were asked does not count: it may only be restarting, and
    their revision has grown since, too.
    """
    peer = reference(cluster, without=node.name)
    status = peer.etcd.status if peer is not None and peer.etcd is not None else None
    if (
        peer is None
        or status is None
        or facts.listening is not False
        or facts.db_revision <= status.revision + REVISION_SLACK
    ):
        return ""
    if state == "good" and _last_write(node) + 5 > _last_write(peer):  # seconds of clock jitter
        return ""
    return f"its data (revision {facts.db_revision}) is {_NEWER} (revision {status.revision} on {peer.name})"


def _last_write(node: Node) -> float:
    """Return when the data was last written, by the controller's clock. The probe reads that before the revision."""
    return (node.etcd.data_mtime if node.etcd is not None else 0) - (node.clock_skew or 0)


def elsewhere(node: Node, facts: EtcdFacts) -> tuple[str, ...]:
    """Return evidence of a dangling link or missing mount that may hide the data behind an empty directory."""
    link = (f"{facts.dangling}: a dangling link",) if facts.dangling else ()
    mounts = (*node.host.absent_mounts, *node.host.mount_hints) if node.host is not None else ()
    return link + missing_mounts(facts, mounts)


def _answering(node: Node, facts: EtcdFacts, cluster: Cluster) -> Condition:
    """Judge a member that serves linearizable reads: it is good, unless it runs as a separate cluster."""
    status = facts.status
    revision = status.revision if status else 0
    if not runs_alone(node, cluster):
        return Condition(node, "good", (f"answers a linearizable read at revision {revision}",))
    line = f"answers as a cluster with one member at revision {revision}, but other control plane nodes have data"
    if revision < _ROGUE_REVISION and is_first(facts):
        return Condition(node, "rogue", (line,))
    return Condition(node, "unknown", (f"{line}: an operator must decide which one is the real cluster",))


def is_rogue(node: Node, cluster: Cluster) -> bool:
    """Return whether the member's process has begun a new cluster beside the real one, whatever its files are."""
    return node.etcd is not None and _answering(node, node.etcd, cluster).state == "rogue"


def runs_alone(node: Node, cluster: Cluster) -> bool:
    """Return whether the member answers as a cluster of one although other, unremoved members have data."""
    facts = node.etcd
    if facts is None or not facts.linearizable or len(facts.members) != 1:
        return False
    is_young = facts.status is None or facts.status.revision < _ROGUE_REVISION
    new = is_first(facts) and is_young and not facts.restored
    others = [n for n in cluster.etcd_hosts if n.name != node.name and not _is_left_behind(n.etcd, facts)]
    return any(_holds_data(n, new) for n in others if not _would_be_new(n, cluster))


def _is_left_behind(facts: EtcdFacts | None, other: EtcdFacts | None) -> bool:
    """Return whether a run stopped this member and restored etcd on the other, even if that run failed later."""
    if facts is None or other is None:
        return False
    if facts.held_state != _RESTORING:
        return False
    return bool(other.restored) and other.restored.partition(" ")[0] == facts.held_line.partition(" ")[0]


def _holds_data(node: Node, even_held: bool) -> bool:
    """Return whether the node's member has data and was not removed.

    A member that is held as lost only counts with even_held, because a restored quorum leaves such members behind.
    """
    facts = node.etcd
    if not node.reachable or facts is None or facts.wal_files == 0 or is_blank(facts):
        return False
    if facts.held_state == "removed" or (facts.held_state in _KEPT and not even_held):
        return False
    said = log_verdict(facts)
    return said is None or said.state != "removed"


def _by_list(node: Node, facts: EtcdFacts, cluster: Cluster) -> Condition:
    """Judge a member with sound data by whether the reference still lists it."""
    peer = reference(cluster, without=node.name)
    listed = peer.etcd.members if peer is not None and peer.etcd is not None else ()
    # A list of one proves nothing: an emptied first master answers so about all the others.
    if peer is not None and facts.peer_urls and len(listed) > 1 and entry_of(facts.peer_urls, listed) is None:
        line = f"the member list of {peer.name} has no entry for {', '.join(facts.peer_urls)}"
        other = namesake(facts.name, facts.client_urls, listed)
        if other is not None:  # etcd reads that flag only at its first start
            line += (
                f", but one named {other.name} at {', '.join(other.peer_urls)}: an operator must decide which is right"
            )
            return Condition(node, "unknown", (line,))
        return Condition(node, "removed", (line,))
    return Condition(node, "good", (f"{facts.wal_files} WAL files, {_used(facts)} of the database in use",))


def _used(facts: EtcdFacts) -> str:
    """Describe how much of the database file is in use."""
    return f"{facts.db_used} bytes" if facts.db_used >= 0 else "an unknown part"


def _member_count_error(facts: EtcdFacts) -> tuple[str, ...]:
    """Return the last log line about an unequal member count, if any."""
    return tuple(map(shown, matching(facts.log_tail, "etcd_member_count_differs")))[-1:]


def is_first(facts: EtcdFacts) -> bool:
    """Return whether this manifest would make a new cluster of an empty directory (the init master's)."""
    names = {name for name, __ in initial_members(facts.initial_cluster)}  # a member may have several URLs
    return len(names) <= 1 and facts.initial_state != "existing"


@once
def may_start_empty(cluster: Cluster, name: str) -> bool:
    """Return whether the kubelet or systemd may start this master's lost member at any moment.

    A returning survivor would fill that member and form a quorum with it. What only the lost members had committed
    would be gone.
    """
    node = cluster.node(name)
    facts = node.etcd
    if facts is None or facts.manifest_held or condition(node, cluster).state not in LOST:
        return False
    if facts.service is not None:
        return facts.service.active not in ("inactive", "failed")
    return kubelet_is_running(node)


def fillable(node: Node, cluster: Cluster) -> list[str]:
    """Return the other masters whose lost member may start, and would form a quorum only with this node's etcd."""
    if quorum(cluster).possible:
        return []
    return [n.name for n in cluster.etcd_hosts if n.name != node.name and may_start_empty(cluster, n.name)]


def kubelet_is_running(node: Node) -> bool:
    """Return whether kubelet starts static pods as soon as it can: it runs, or systemd starts it repeatedly."""
    return node.kubelet is None or node.kubelet.running or node.kubelet.active == "activating"


def quorum_members(cluster: Cluster, without: str = "") -> list[Node]:
    """Return the masters that read linearizably in the authoritative cluster: the biggest, at the highest revision."""
    if cluster.would("etcd_quorum_restore"):
        return [n for n in cluster.etcd_hosts if n.name != without and cluster.would("etcd_quorum_restore", n.name)]
    clusters: dict[str, list[tuple[int, int, Node]]] = {}  # cluster ID -> members, revision and node of each that reads
    for node in cluster.etcd_hosts:
        facts = node.etcd
        if node.name == without or not node.reachable or not (facts and facts.status and facts.linearizable):
            continue
        if not runs_alone(node, cluster):
            each = (len(facts.members), facts.status.revision, node)
            clusters.setdefault(facts.status.cluster_id, []).append(each)
    return [node for __, __, node in max(clusters.values(), key=lambda known: known[0][:2], default=[])]


def reference(cluster: Cluster, without: str = "") -> Node | None:
    """Return the first master of the inventory that reads linearizably in the authoritative cluster, or None."""
    return next(iter(quorum_members(cluster, without)), None)


def not_of_cluster(node: Node, cluster: Cluster) -> str:
    """Return why this master's etcd does not represent the cluster (no quorum, or another cluster ID), or ""."""
    if _would_be_new(node, cluster):
        return ""
    if (known := reference(cluster)) is None or known.etcd is None or known.etcd.status is None:
        return no_reference(cluster)
    if node.etcd is None or node.etcd.status is None or not node.etcd.linearizable:
        return "its etcd member does not reach a quorum"
    if node.etcd.status.cluster_id != known.etcd.status.cluster_id:
        return f"its etcd member belongs to another cluster than that of {known.name}"
    return ""


def entry_of(peer_urls: Iterable[str], members: Iterable[Member]) -> Member | None:
    """Return the entry with one of these peer URLs (names can be empty, URLs can't)."""
    wanted = set(peer_urls)
    return next((m for m in members if wanted & set(m.peer_urls)), None)


def namesake(name: str, client_urls: Iterable[str], members: Iterable[Member]) -> Member | None:
    """Return the entry of that name or with one of these client URLs, whatever its peer URL."""
    wanted = set(client_urls)
    return next((m for m in members if (name and m.name == name) or wanted & set(m.client_urls)), None)


def never_started(cluster: Cluster) -> list[Member]:
    """Return the voters that a failed join has left: added, never started, and on no host of the inventory."""
    known = [node.etcd for node in cluster.etcd_hosts if node.etcd is not None]
    if any(node.etcd is None and not is_gone(node, cluster) for node in cluster.etcd_hosts):
        return []
    own = {url for facts in known for url in facts.peer_urls}
    listed = {each.id: each for facts in known for each in facts.known_members}
    named = {each.id for facts in known for each in facts.known_members if each.name}
    return [
        each for each in listed.values() if each.id not in named and not each.learner and not own & set(each.peer_urls)
    ]


def quorum(cluster: Cluster) -> Quorum:
    """Count the good members and the voters: by a trusted member list, else by the masters of the inventory."""
    states = [s for n in cluster.etcd_hosts if (s := condition(n, cluster)).state != "none"]
    good = tuple(s.node.name for s in states if s.state == "good")
    listed = reference(cluster)
    voters = len(good) if cluster.would("etcd_quorum_restore") else len(states)
    if listed is not None and listed.etcd is not None and listed.name in good:
        voters = sum(1 for m in listed.etcd.members if not m.learner) or voters
    elif not cluster.would("etcd_quorum_restore"):
        voters += len(never_started(cluster))
    return Quorum(
        voters=voters,
        good=good,
        unknown=tuple(s.node.name for s in states if s.state == "unknown"),
        gone=tuple(s.node.name for s in states if s.state not in ("good", "unknown")),
    )
