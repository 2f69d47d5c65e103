"""What a lost quorum of etcd can be restored from, the best first. Pure.

A member that starts with its data has more than any file, unless it was stopped long before, or rolled back. Files are
compared by the revision of their last change: a snapshot may be newer than a database that was left behind, and times
change when a file is copied.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace
from datetime import datetime, timezone
from typing import Literal

from ..._inspect.etcd.etcd import EtcdFacts
from ..._inspect.etcd.salvage import Salvage
from ..._inspect.text.scalars import boolean
from ..._inspect.text.versions import numbers_of
from ...model import Cluster, Finding, Node, facts_of, once
from ..common.failure_rules import matching
from ..common.sizes import age, counted
from ..views.backups import restore_consent
from ..views.etcd_log import is_blank
from ..views.etcd_membership import REVISION_SLACK, condition
from ..views.rbac import started_empty

__all__ = [
    "CONSENT",
    "Source",
    "file_to_restore",
    "is_restore_asked",
    "older_members",
    "restore_hosts",
    "revision_known",
    "sources",
    "to_examine",
]

CONSENT = "etcd.quorum_restore=HOST"
_AS_LARGE = 0.9  # of the bytes in use: members with the same data differ a little, one that has lost keys by more
_EXAMINED = 4  # files besides the databases of the members: each is read to its end
_SOON = 60  # seconds: a snapshot of a member that was stopped for it
_NEVER_EXAMINED = Salvage(unexamined="this run has not examined it")
_RUN = re.compile(r"\d{8}T\d{6}Z-")  # its ID begins with its time


@dataclass(frozen=True)
class Source:
    """Data of etcd on a control plane node."""

    node: Node
    kind: Literal["member", "database", "snapshot"]
    path: str
    # of the last change; 0: not known
    revision: int
    # epoch seconds
    written: int
    # the same in words, with its age
    when: str = ""
    # the highest revision that is known of any data of this cluster
    newest: int = 0
    # a node whose data, of an unknown revision, was written later
    later: str = ""
    # whose write-ahead log has committed entries that this lacks, in words
    ahead: str = ""
    # a snapshot in the backup of this run, which is copied to that node
    is_archived: bool = False
    # None: unknown
    objects: int | None = None
    # of a file that was read
    salvage: Salvage | None = None
    # Why a file without a checksum was not read. Nothing else would show that a part of it is missing.
    unchecked: str = ""

    @property
    def is_salvaged(self) -> bool:
        """Return whether the restore builds a fresh database from this file. A whole snapshot is restored as it is."""
        return self.salvage is not None and (self.salvage.is_damaged or self.path.endswith("/snap/db"))

    @property
    def has_gaps(self) -> bool:
        """Return whether the file lacks changes before its last one."""
        return self.salvage is not None and self.salvage.gaps > 0

    @property
    def lacks(self) -> str:
        """Describe what a restore from this source would lose.

        No number of changes is given, because an earlier restore may have skipped revisions.
        """
        if not self.revision:
            return "it is unknown what it lacks"
        if self.later:
            return (
                f"the data of {self.later}, which cannot be read, was written later: "
                "it is unknown how many changes are missing"
            )
        if self.revision >= self.newest:
            return self.ahead or ("a part of it is destroyed" if self.has_gaps else "nothing newer is known")
        return f"it lacks all changes after that, up to revision {self.newest}"

    def __str__(self) -> str:
        revision = f"revision {self.revision}" if self.revision else "revision unknown"
        if self.kind != "snapshot" and (end := facts_of(self.node, EtcdFacts).wal_end):
            revision += f" (WAL: {end})"
        revision += "" if self.objects is None else f", {self.objects} objects"
        if self.is_archived:
            return f"backup {self.path}: {revision}, made {self.when}; {self.lacks}"
        return f"{self.node.name}: {self.kind} {self.path}: {revision}, written {self.when}; {self.lacks}"


def is_restore_asked(cluster: Cluster) -> bool:
    """Return whether the run is restore-etcd.yml."""
    return bool(boolean(str(cluster.settings.get("kuberevive_etcd_restore")).strip().lower()))


def revision_known(facts: EtcdFacts) -> bool:
    """Return whether the revision in these facts is known to be the member's last.

    A member that was restarted without a quorum never answers, but replays its write-ahead log into the database while
    it looks for a leader.
    """
    if facts.status is not None:
        return True
    return bool(facts.listening and facts.db_revision and matching(facts.log_tail, "etcd_elects"))


def older_members(node: Node, cluster: Cluster) -> list[str]:
    """Return the hosts whose working members could not join an etcd that was restored on this node.

    A single member raises the version of its cluster at once, and etcd joins no cluster of a later minor version.
    """
    own = _minor_version(node)
    working = (host for host in cluster.etcd_hosts if host.etcd is not None and host.etcd.linearizable)
    return [host.name for host in working if () < _minor_version(host) < own]


def _minor_version(node: Node) -> tuple[int, ...]:
    status = node.etcd.status if node.etcd is not None else None
    return numbers_of(status.version)[:2] if status is not None else ()


def restore_hosts(cluster: Cluster) -> list[Node]:
    """Return the hosts of etcd, first those that all other members could join after a restore."""
    return sorted(cluster.etcd_hosts, key=lambda node: bool(older_members(node, cluster)))


def sources(cluster: Cluster, snapshot_only: bool = False) -> tuple[Source, ...]:
    """Return all data that etcd can be restored from, the best first. snapshot_only omits the members' own data."""
    found = [
        each
        for node in restore_hosts(cluster)
        if node.reachable and node.etcd
        for each in _sources_on(node, cluster, snapshot_only)
    ]
    found += _archived(cluster)
    # Drop the snapshots that the new, empty cluster has saved of itself.
    if snapshot_only:
        young = max(
            (n.etcd.objects or 0 for n in cluster.etcd_hosts if n.etcd is not None and started_empty(cluster)),
            default=0,
        )
        found = [
            each
            for each in found
            if each.objects is None or each.objects > young or facts_of(each.node, EtcdFacts).snapshot_named
        ]
    named = any(node.etcd.snapshot_named and node.etcd.snapshots for node in cluster.etcd_hosts if node.etcd)
    if named:  # the operator has chosen among the files
        found = [each for each in found if each.kind != "database" and not each.is_archived]
    trusted = [each for each in found if _dates_its_revision(each, cluster)]
    own = [each for each in found if not _is_of_earlier_cluster(each, trusted)]
    highest = max((each.revision for each in own if each.kind != "member"), default=0)
    newest = max((*_known(cluster), *(each.revision for each in own)), default=0)
    found.sort(key=lambda each: (each in own, *_rank(each, highest, cluster)), reverse=True)
    # Whatever is on a node comes before the backup, unless it is known to be older.
    newer = [each for each in found if not each.is_archived and each in own and not _is_older(each, cluster)]
    found.sort(key=lambda each: cluster.backup is not None and each not in newer)
    if chosen := next((each for each in found if _is_chosen(each, found[0], highest, cluster)), None):
        found.sort(key=lambda each: each is not chosen)
    return tuple(
        replace(
            each,
            when=_when(each.written, cluster.now),
            newest=newest,
            later=_later(each, cluster),
            ahead=_ahead(each, cluster),
        )
        for each in found
    )


def _archived(cluster: Cluster) -> list[Source]:
    """Return the snapshot in the run's backup as a source, if there is one."""
    node = next((n for n in restore_hosts(cluster) if n.reachable and n.etcd is not None and n.etcd.parses), None)
    if cluster.backup is None or node is None:
        return []
    index = cluster.backup.index
    return [
        Source(
            node,
            "snapshot",
            cluster.backup.name,
            index.proof.revision,
            int(index.made.timestamp()),
            is_archived=True,
            objects=index.proof.keys,
        )
    ]


def _is_older(source: Source, cluster: Cluster) -> bool:
    """Return whether the source is older than the run's backup."""
    index = cluster.backup.index if cluster.backup is not None else None
    if index is None:
        return False
    return source.revision < index.proof.revision if source.revision else source.written < index.made.timestamp()


def _is_chosen(source: Source, best: Source, highest: int, cluster: Cluster) -> bool:
    """Return whether the consent names this source, and it is as good as the best. Equal members rank by chance.

    Between newer data with gaps and older data without, only the operator can choose. The backup replaces newer
    data that is whole only if the operator has asked for a restore: the consent may have been given for a rebuild.
    """
    if source.is_archived:
        return (best.has_gaps or is_restore_asked(cluster)) and restore_consent(cluster) in cluster.allow
    if source.kind == "snapshot" or CONSENT.replace("HOST", source.node.name) not in cluster.allow:
        return False
    if source.has_gaps and (best.has_gaps or best.kind == "snapshot"):
        return True
    (*own, used, __), (*other, most, __) = (_rank(each, highest, cluster) for each in (source, best))
    return bool(source.revision) and source.kind == best.kind and own == other and used >= _AS_LARGE * most


def _later(source: Source, cluster: Cluster) -> str:
    """Return a node whose data has an unknown revision and was written after this snapshot, or ""."""
    known = ((n.name, n.etcd) for n in cluster.etcd_hosts if n.etcd is not None and source.kind == "snapshot")
    unread = ((name, facts) for name, facts in known if facts.db_size and not facts.db_revision and not facts.status)
    return next((name for name, facts in unread if facts.data_mtime > source.written + _SOON), "")


def _ahead(source: Source, cluster: Cluster) -> str:
    """Describe the entries of any write-ahead log that the source may lack, or return "".

    The log of a member with a damaged database is no source, but shows what the cluster had committed.
    """
    facts = facts_of(source.node, EtcdFacts)
    own = max(facts.status.raft_index if facts.status else 0, facts.wal_end.commit if facts.wal_end else 0)
    commit, name = _highest_commit(cluster)
    if source.salvage is not None and source.salvage.has_log_end and commit <= own:
        return ""
    if source.kind != "member":
        has_log = source.kind == "database" and (facts.wal_files or commit)
        return "it lacks the last changes, if they were only in a write-ahead log" if has_log else ""
    if commit > own:
        more = f"{commit - own} more than this member" if own else "and it is unknown how many of them this lacks"
        return f"the write-ahead log of {name} has {commit} committed entries, {more}"
    unsure = facts.wal_end.last - facts.wal_end.commit if facts.wal_end else 0
    entries = counted(range(unsure), "entry", "entries")
    return f"{entries} at the end of its log may not be committed, and would be lost" if unsure > 0 else ""


@once
def _highest_commit(cluster: Cluster) -> tuple[int, str]:
    """Return the highest committed index in a write-ahead log that is still in use, and the node that has it."""
    in_use = (n for n in cluster.etcd_hosts if n.etcd and not _is_abandoned(n, condition(n, cluster).state, cluster))
    return max(((n.etcd.wal_end.commit, n.name) for n in in_use if n.etcd and n.etcd.wal_end), default=(0, ""))


def _known(cluster: Cluster) -> Iterator[int]:
    """Yield the revisions of the members, also of those whose data cannot be used."""
    for facts in (node.etcd for node in cluster.etcd_hosts if node.etcd is not None):
        yield max(facts.status.revision if facts.status else 0, facts.db_revision)


def _when(written: int, now: datetime) -> str:
    return age(datetime.fromtimestamp(written, timezone.utc) if written else None, now)


def _dates_its_revision(source: Source, cluster: Cluster) -> bool:
    """Return whether a member's data shows which revision the cluster had when the data was last written.

    Data that was rolled back does not. Nor does data with gaps, whose last revisions may be among the lost ones.
    """
    is_whole = source.kind != "snapshot" and source.revision > 0 and not source.has_gaps
    return is_whole and not condition(source.node, cluster).is_rolled_back


def _is_of_earlier_cluster(source: Source, trusted: list[Source]) -> bool:
    """Return whether a snapshot predates a rebuild of the cluster: data written later has a lower revision."""
    return source.kind == "snapshot" and any(
        source.revision > each.revision and source.written < each.written for each in trusted
    )


def _is_abandoned(node: Node, state: str, cluster: Cluster) -> bool:
    """Return whether etcd was restored on another node, and continues without this node's data."""
    restored = [n.etcd.restored for n in cluster.etcd_hosts if n is not node and n.etcd is not None and n.etcd.restored]
    if state == "removed":
        return bool(restored)
    written = datetime.fromtimestamp(facts_of(node, EtcdFacts).data_mtime, timezone.utc)
    return any(f"{written:%Y%m%dT%H%M%SZ}" < run for run in restored if _RUN.match(run))


def _rank(source: Source, highest: int, cluster: Cluster) -> tuple[bool, bool, int, bool, int, int]:
    """Return the sort key of a source; higher is better."""
    facts = facts_of(source.node, EtcdFacts)
    used = facts.db_used if source.kind != "snapshot" else 0
    # Of a member that has not answered yet, the log may have more than the database.
    behind = 0 < source.revision < highest - (0 if revision_known(facts) else REVISION_SLACK)
    is_sound = source.kind != "database" or not condition(source.node, cluster).is_database_damaged
    if source.salvage is not None:
        is_sound, used = not source.has_gaps, source.salvage.objects if source.kind != "snapshot" else 0
    return (
        source.kind == "member" and not behind,
        is_sound,
        source.revision,
        source.kind == "database",
        used,
        source.written,
    )


def _sources_on(node: Node, cluster: Cluster, snapshot_only: bool) -> Iterator[Source]:
    """Yield the sources on one node: its member or database file, and its snapshots."""
    facts = facts_of(node, EtcdFacts)
    state = condition(node, cluster).state
    path = f"{facts.data_dir}/member/snap/db"
    revision = max(facts.status.revision if facts.status else 0, facts.db_revision)
    if not snapshot_only and state == "good":
        yield Source(node, "member", path, revision, facts.data_mtime, objects=facts.objects)
    read = {file: each for (host, file), each in cluster.salvages.items() if host == node.name and not each.unexamined}
    has_data = (facts.db_used > 0 and not is_blank(facts) and not facts.db_damaged) or path in read
    files = [Source(node, "snapshot", each.path, each.revision, each.mtime) for each in facts.snapshots]
    if not snapshot_only and state in ("unusable", "removed") and has_data and not _is_abandoned(node, state, cluster):
        files.insert(0, Source(node, "database", path, revision, facts.data_mtime))
    for each in files:
        found = read.get(each.path)
        if found is not None and found.is_usable:
            yield replace(each, revision=found.revision, objects=found.objects, salvage=found)
        # A new, empty cluster has snapshots, too. Only the content or the operator can tell them from the right ones.
        elif (found is None and not snapshot_only) or (facts.snapshot_named and each.kind == "snapshot"):
            tried = cluster.salvages.get((node.name, each.path), _NEVER_EXAMINED)
            yield replace(each, unchecked="" if _has_checksum(each) else tried.unexamined)


def _has_checksum(source: Source) -> bool:
    """Return whether the file ends with a SHA-256, which etcd's tool verifies when it restores the file."""
    sizes = (each.size for each in facts_of(source.node, EtcdFacts).snapshots if each.path == source.path)
    return source.is_archived or next(sizes, 0) % 512 == 32


def file_to_restore(cluster: Cluster, findings: Collection[Finding]) -> Source | None:
    """Return the source of the restore that the findings call for, unless it is a member that is not known to lag."""
    codes = ("etcd.quorum_lost", "etcd.cluster_empty", "etcd.restore_asked")
    asking = [finding for finding in findings if finding.code in codes]
    found = sources(cluster, any(finding.code != codes[0] for finding in asking)) if asking else ()
    best = next((source for source in found if source.node.name == asking[0].host), None)
    return None if best is None or (best.kind == "member" and best.revision >= best.newest) else best


def to_examine(cluster: Cluster, findings: Collection[Finding]) -> list[tuple[str, str]]:
    """Return host and path of the files to read before a restore: the databases, then the newest snapshots."""
    codes = {each.code for each in findings}
    has_member = "etcd.quorum_lost" not in codes or any(each.kind == "member" for each in sources(cluster)[:1])
    if has_member and not codes & {"etcd.cluster_empty", "etcd.data_not_kept"}:
        return _without_checksum(cluster) if "etcd.restore_asked" in codes else []
    hosts = [(node, node.etcd) for node in cluster.etcd_hosts if node.reachable and node.etcd is not None]
    own = (
        (node.name, f"{facts.data_dir}/member/snap/db")
        for node, facts in hosts
        if facts.db_size and (condition(node, cluster).state in ("unusable", "removed") or facts.data_unmounted)
    )
    others = sorted(
        ((node.name, each) for node, facts in hosts for each in facts.snapshots), key=lambda each: -each[1].mtime
    )
    newest = ((host, each.path) for host, each in others[:_EXAMINED])
    return list(dict.fromkeys((*own, *newest, *_without_checksum(cluster))))


def _without_checksum(cluster: Cluster) -> list[tuple[str, str]]:
    """Return host and path of the snapshots that are cut off, or are copies of a database."""
    found = (each for each in sources(cluster) if each.kind == "snapshot" and not _has_checksum(each))
    return [(each.node.name, each.path) for each in found]
