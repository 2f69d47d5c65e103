"""Checks of layer etcd that concern its members together; each is reported by one master."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from ..._inspect.etcd.etcd import EtcdFacts
from ..._inspect.etcd.etcd_content import NEARLY_FULL
from ..._inspect.etcd.etcd_gateway import hex_id
from ..._inspect.etcd.etcd_unseen import OtherData
from ...model import Cluster, Node, facts_of
from ..common.advice import FIND_ETCD_DATA, KEEP_ETCD_DATA, Advice
from ..common.checklist import CouldNotTell, Found, NotApplicable, Ok, Verdict, check
from ..common.sizes import human
from ..views import etcd_membership as view
from ..views.backups import restore_consent
from ..views.etcd_access import closed, no_reference
from ..views.etcd_corruption import agreement, alarmed, must_be_compared, revision_lines, why_not_compared
from ..views.etcd_unused import list_both, runs_elsewhere, unused_data
from ..views.etcd_volume import unmounted
from ..views.rbac import started_empty
from ..views.rbac import view as role_view
from .etcd_sources import is_restore_asked, restore_hosts, sources
from .etcd_split import clusters, differences
from .etcd_stale_members import gone_hosts, stale_entries

__all__ = ["data_corrupt", "learner_stuck", "member_stale_entry", "members_disagree", "no_space", "quorum_lost"]

_DIVERGED = "it is unknown whether the etcd members have the same data; after a power loss, they may not"

_CHOOSE = "each API server shows other objects"


def _witness(cluster: Cluster, alarm: str) -> Node | None:
    """Return the first master whose member reports the alarm, else the first that answers."""
    return alarmed(cluster, alarm) or _first_that_answers(cluster)


def _unasked(node: Node) -> Verdict:
    """Return the verdict for a member without a status.

    A silent member has a finding of its own; one that answers but rejects queries may have any problem.
    """
    why = facts_of(node, EtcdFacts).closed
    return CouldNotTell(why) if why else NotApplicable("this etcd member does not answer")


@check(
    "etcd.no_space",
    headline="the database of etcd is nearly full",
    critical_headline="the database of etcd is full",
    on="control_plane",
    needs=("etcd",),
    at_boot="stays",
    reported_by=partial(_witness, alarm="NOSPACE"),
    breaks=("write",),
    runbooks=("mvcc-database-space-exceeded",),
    advice=Advice(
        "free or add room for a second copy of the database, which a defragmentation needs",
        "df -h {etcd_data}; du -sh {etcd_data}",
    ),
)
def no_space(node: Node, cluster: Cluster) -> Verdict:
    """etcd has raised the NOSPACE alarm, and rejects all writes. A warning above 80 % of the quota.

    Repair: `etcd_defragment`: compacts etcd, defragments one member at a time, disarms the alarm and verifies a write.
    With consent, the quota is raised.
    """
    if facts_of(node, EtcdFacts).status is None:
        return _unasked(node)
    members = [(n.name, n.etcd, n.etcd.status) for n in cluster.etcd_hosts if n.etcd is not None]
    full = max((status.in_use / each.quota for __, each, status in members if status is not None), default=0)
    is_alarmed = alarmed(cluster, "NOSPACE") is not None
    if cluster.would("etcd_defragment") or not (is_alarmed or full > NEARLY_FULL):
        return Ok()
    evidence = tuple(
        f"{name}: database of {human(status.db_size)}, {human(status.in_use or facts.db_used)} in use, "
        f"quota {human(facts.quota)}; {'; '.join(status.errors) or 'no alarm'}"
        for name, facts, status in members
        if status is not None
    )
    largest = next((facts.resources[:3] for __, facts, _status in members if facts.resources), ())
    evidence += tuple(f"about {human(each.size)} in {each.objects} objects of {each.path}" for each in largest)
    summary = (
        "etcd has raised the NOSPACE alarm and rejects all writes; leases are not renewed, so all nodes become NotReady"
    )
    if not is_alarmed:
        summary = f"the data of etcd takes {full:.0%} of its quota; when that is full, etcd rejects all writes"
    return Found("critical" if is_alarmed else "warning", summary, evidence)


@check(
    "etcd.data_corrupt",
    headline="the etcd members have different data",
    on="control_plane",
    needs=("etcd",),
    at_boot="stays",
    reported_by=partial(_witness, alarm="CORRUPT"),
    runbooks=("etcdserver-corrupt-cluster",),
    advice=KEEP_ETCD_DATA,
)
def data_corrupt(node: Node, cluster: Cluster) -> Verdict:
    """The members' data differs, as the CORRUPT alarm or a
    [comparison](runbooks/etcdserver-corrupt-cluster.md#when-members-are-compared) shows.

    Repair: `etcd_alarm_disarm`, if a majority of the members has the same data; a member whose data differs is stopped
    first and then replaced, with consent.
    """
    if facts_of(node, EtcdFacts).status is None:
        return _unasked(node)
    found = agreement(cluster)
    is_alarmed = alarmed(cluster, "CORRUPT") is not None
    if cluster.would("etcd_alarm_disarm"):
        return Ok()
    if not is_alarmed and len(clusters(cluster)) > 1:
        return NotApplicable("the members belong to different clusters")
    if not (is_alarmed or found.other):
        why = closed(cluster) or why_not_compared(cluster)
        return CouldNotTell(why, _DIVERGED if must_be_compared(cluster) else "") if why else Ok()
    members = [(n.name, n.etcd.status) for n in cluster.etcd_hosts if n.etcd is not None and n.etcd.status is not None]
    raised = {found for __, status in members for found in status.accused}
    for_whom = sorted(name for name, status in members if status.member_id in raised) or sorted(raised)
    differs = ", whose data differs from that of the others" if set(for_whom) <= set(found.other) else ""
    summary = (
        f"etcd has raised the CORRUPT alarm for the member on {', '.join(for_whom)}{differs}: it rejects all requests"
    )
    if not is_alarmed:
        same, other = ", ".join(found.same), ", ".join(found.other)
        summary = f"the etcd data of {other} differs from that of {same}: reads depend on the member that answers"
    hashes = {name: f", hash {data}" for name, data in found.hashes}
    evidence = tuple(f"{name}: revision {status.revision}{hashes.get(name, '')}" for name, status in members)
    return Found("critical", summary, (*revision_lines(cluster), *evidence))


def _most_advanced(cluster: Cluster) -> Node | None:
    """Return the master with the best data, or None if no data could be inspected: then each master reports why."""
    count = view.quorum(cluster)
    if not count.good and len(count.unknown) == count.voters:
        return None
    best = next(iter(sources(cluster)), None)
    return best.node if best else next((n for n in cluster.etcd_hosts if n.reachable and n.etcd is not None), None)


@check(
    "etcd.quorum_lost",
    headline="too few etcd members work for a quorum",
    on="control_plane",
    needs=("etcd",),
    at_boot="stays",
    reported_by=_most_advanced,
    vital="it is unknown whether etcd has a quorum; without one, nothing can be written",
    explained_by=("etcd.member_data_lost@master", "etcd.data_dir_empty@master", "host.unreachable@master"),
    runbooks=("etcd-database-is-damaged", "etcd-lost-its-quorum"),
    advice=Advice("keep all data directories as they are, and bring back the members that have data, or use a backup"),
)
def quorum_lost(node: Node, cluster: Cluster) -> Verdict:
    """Fewer etcd members are usable than a quorum needs.

    Repair: `etcd_quorum_restore`, with consent that names the member, snapshot or backup whose data is used; a damaged
    database is [salvaged](runbooks/etcd-database-is-damaged.md). Until then, the lost members are kept from starting,
    so that no survivor fills them.
    """
    count = view.quorum(cluster)
    if count.voters == 0:
        return NotApplicable("etcd does not run on the control plane nodes")
    if count.possible or view.reference(cluster) is not None:
        return Ok()  # a linearizable read proves a quorum, even if some nodes were not inspected
    if not count.good and len(count.unknown) == count.voters:
        return CouldNotTell("the data of the etcd members could not be inspected")
    answers = any(n.etcd is not None and n.etcd.status is not None for n in cluster.etcd_hosts)
    joining = [url for each in view.never_started(cluster) for url in each.peer_urls[:1]]
    if not (count.gone or joining) or (count.hangs_on and not answers):
        return CouldNotTell(
            f"{len(count.good)} of {count.voters} etcd members are known to be usable; unknown: "
            f"{', '.join(count.unknown)}"
        )
    summary = (
        f"etcd has lost its quorum: {len(count.good)} of {count.voters} members are usable, needed: {count.needed}"
    )
    if count.hangs_on:
        summary = f"etcd has no quorum, and cannot regain it without {count.hangs_on}, which could not be inspected"
    evidence = tuple(_survivor(cluster.node(n)) for n in count.good)
    evidence += tuple(
        f"{n}: {'; '.join(view.condition(cluster.node(n), cluster).evidence)}" for n in (*count.gone, *count.unknown)
    )
    evidence += tuple(f"the voting member at {url} was added, and has never started" for url in joining)
    evidence += tuple(map(str, sources(cluster)))[:6]
    return Found("critical", summary, evidence)


@check(
    "etcd.data_inconsistent",
    headline="an etcd member exits, because its data differs from a peer's",
    on="control_plane",
    needs=("etcd",),
    at_boot="stays",
    explained_by=("etcd.data_corrupt@any",),
    runbooks=("etcdserver-corrupt-cluster",),
    advice=KEEP_ETCD_DATA,
)
def data_inconsistent(node: Node, cluster: Cluster) -> Verdict:
    """A member exits, because its data differs from a peer's. Either can be wrong.

    Repair: `etcd_hold`, with consent that names the member: then it counts as lost, and is replaced.
    """
    seen = view.condition(node, cluster)
    if seen.state != "unknown" or not seen.is_inconsistent:
        return Ok()
    summary = f"etcd on {node.name} does not start, because its data differs from that of a peer"
    return Found("critical", summary, seen.evidence)


def _named_backup(cluster: Cluster) -> Node | None:
    """Return the master with the named snapshot, else with the best snapshot, else the first that answers."""
    named = (n for n in restore_hosts(cluster) if n.etcd is not None and n.etcd.snapshot_named and n.etcd.snapshots)
    best = (each.node for each in sources(cluster, snapshot_only=True))
    return next(named, None) or next(best, None) or _first_that_answers(cluster)


@check(
    "etcd.cluster_empty",
    headline="etcd has started without its data, so all objects are gone",
    on="control_plane",
    needs=("etcd",),
    at_boot="stays",
    reported_by=_named_backup,
    explained_by=("etcd.data_not_kept@master", "host.mount_missing@mount"),
    runbooks=("etcd-lost-its-quorum",),
    advice=FIND_ETCD_DATA,
)
def cluster_empty(node: Node, cluster: Cluster) -> Verdict:
    """etcd started without its data: the API server answers, but all objects are gone.

    Repair: `etcd_quorum_restore`, with consent that names one of the [copies of the
    data](runbooks/etcd-lost-its-quorum.md#what-the-repair-does). If none is left, `etcd.start_empty` makes the empty
    cluster usable.
    """
    if isinstance(roles := role_view(cluster), str):
        return NotApplicable(roles)  # reported by the checks of layer rbac
    since = started_empty(cluster)
    if since is None:
        return Ok()
    if cluster.would("etcd_quorum_restore"):
        return NotApplicable("the snapshot would be restored")
    data, authority = (f"{each:%Y-%m-%d %H:%M} UTC" for each in since)
    return Found(
        "critical",
        f"etcd was started without its data: the cluster has been new and empty since {data}",
        (
            f"the CA of the cluster was created at {authority}",
            "none of the objects that kubeadm creates exist",
            *unused_data(cluster),
            *map(str, sources(cluster, snapshot_only=True)[:6]),
        ),
    )


@check(
    "etcd.restore_asked",
    headline="you have asked to restore etcd",
    on="control_plane",
    needs=("etcd",),
    at_boot="stays",
    reported_by=_named_backup,
    runbooks=("restore-a-snapshot-of-etcd",),
)
def restore_asked(node: Node, cluster: Cluster) -> Verdict:
    """`restore-etcd.yml` asks for a restore, although etcd has its data.

    Repair: `etcd_quorum_restore`, with consent: all later changes are lost. The snapshot of another cluster also needs
    `etcd.snapshot_foreign`.
    """
    if not is_restore_asked(cluster):
        return NotApplicable("it was not requested")
    known = [n.etcd for n in cluster.etcd_hosts if n.etcd is not None]
    is_named = cluster.settings.get("kuberevive_etcd_snapshot") or any(facts.snapshot_named for facts in known)
    if not is_named and (view.reference(cluster) is None or any(_is_restored(n, cluster) for n in cluster.etcd_hosts)):
        return NotApplicable("no snapshot was named: a lost quorum is restored from the best source")
    if any(facts.has_restored for facts in known) or cluster.would("etcd_quorum_restore"):
        return Ok()
    revision = max((facts.status.revision for facts in known if facts.status is not None), default=0)
    evidence = (f"etcd is at revision {revision}", *map(str, sources(cluster, snapshot_only=True)))
    return Found("info", "etcd is to be restored from a snapshot", evidence)


def _is_restored(node: Node, cluster: Cluster) -> bool:
    """Return whether the node's data was already restored from the source that the consent names."""
    path = "?".join(node.etcd.restored.split()[3:]) if node.etcd else ""
    if cluster.backup is not None and path.endswith(
        f"/{cluster.backup.name.removesuffix('.tar.age').replace(' ', '?')}.db"
    ):
        return restore_consent(cluster) in cluster.allow
    return bool(
        path and {f"etcd.quorum_restore={node.name}", f"etcd.snapshot_restore={node.name}:{path}"} & cluster.allow
    )


def _survivor(node: Node) -> str:
    """Describe a usable member in one line of evidence."""
    facts = facts_of(node, EtcdFacts)
    known = "does not answer" + (f"; revision {facts.db_revision} in its database" if facts.db_revision else "")
    if facts.status:
        known = f"revision {facts.status.revision}, raft index {facts.status.raft_index}"
    return f"{node.name}: usable ({known}; {facts.db_used} bytes in use, {facts.wal_files} WAL files)"


def _first_that_answers(cluster: Cluster) -> Node | None:
    return next(
        (n for n in cluster.etcd_hosts if n.reachable and n.etcd is not None and n.etcd.status is not None), None
    )


def _to_continue_with(cluster: Cluster) -> Node | None:
    """Return the host whose cluster continues after a split: the one in the consent, else the first that answers."""
    answering = [n for n in cluster.etcd_hosts if n.reachable and n.etcd is not None and n.etcd.status is not None]
    return next(
        (n for n in answering if f"etcd.quorum_restore={n.name}" in cluster.allow), _first_that_answers(cluster)
    )


@check(
    "etcd.members_disagree",
    headline="the etcd members belong to different clusters",
    on="control_plane",
    needs=("etcd",),
    at_boot="stays",
    reported_by=_to_continue_with,
    explained_by=("etcd.data_not_kept@master",),
    runbooks=("etcd-lost-its-quorum",),
    advice=Advice(
        "decide which member has the right data, and stop the others; keep all data directories", "ls -lR {etcd_data}"
    ),
)
def members_disagree(node: Node, cluster: Cluster) -> Verdict:
    """The members belong to different clusters, for example after each restored a snapshot alone. The evidence shows
    how they differ.

    Repair: `etcd_alarm_disarm`: one that differs from a majority is stopped and then replaced, with consent. Without a
    majority, `etcd_quorum_restore`, with consent that names the host whose cluster continues.
    """
    facts = facts_of(node, EtcdFacts)
    if facts.status is None:
        return _unasked(node)
    found = clusters(cluster)
    if len(found) <= 1 or cluster.would("etcd_quorum_restore"):
        return Ok()
    which = "; ".join(", ".join(names) for names in found)
    advice = () if agreement(cluster).is_majority else (_CHOOSE,)
    return Found(
        "critical",
        f"the etcd members of the control plane nodes belong to {len(found)} different clusters: {which}",
        (*differences(cluster), *advice),
    )


@check(
    "etcd.data_not_kept",
    headline="etcd would have other data after its next start",
    on="control_plane",
    needs=("etcd",),
    at_boot="stays",
    runbooks=("an-empty-cluster-answers",),
    advice=FIND_ETCD_DATA,
)
def data_not_kept(node: Node, cluster: Cluster) -> Verdict:
    """etcd would have other data after its next start: it started before its disk was mounted, `--data-dir` is in no
    volume, or its files were moved or deleted.

    Repair: `etcd_volume`, with consent: etcd returns to the data on its disk, unless it runs on better data.
    """
    facts = facts_of(node, EtcdFacts)
    save = "before it is restarted, save what it has now: etcdctl snapshot save"
    if cluster.would("etcd_volume", node.name):
        return Ok()
    if found := unmounted(node):
        volumes = f"its volumes: {', '.join(found.volumes) or 'none'}"
        unused = (f"{found.directory} on the node has etcd data, which is not used",) if facts.wal_files else ()
        read = ((path, each) for (host, path), each in cluster.salvages.items() if host == node.name and each.is_usable)
        copies = tuple(f"{path}: revision {each.revision}, {each.objects} objects" for path, each in read)
        return Found(
            "critical",
            f"etcd keeps its data inside its container, and loses it at each start: --data-dir={found.directory} "
            f"(line {found.line} of {found.manifest}) is in none of the pod's volumes",
            (volumes, *unused, *copies, f"mount the directory, or correct the flag; {save}"),
        )
    if why := runs_elsewhere(node):
        return Found("critical", why, _both_copies(facts, save))
    # A unit may run it in a container, where its paths mean something else.
    is_known = facts.manifest is not None and facts.parses and facts.data_flag and not facts.data_unreadable
    if facts.status is not None and is_known and not facts.wal_files and not facts.manifest_held:
        summary = (
            f"etcd on {node.name} is running, but its files are not in {facts.data_dir}: "
            "it would start without its data"
        )
        return Found("critical", summary, (f"{facts.wal_dir} has no *.wal file", save))
    return Ok()


def _both_copies(facts: EtcdFacts, save: str) -> tuple[str, ...]:
    """Describe the data that the process has open, and the data that its directory shows."""
    other = facts.other_data or OtherData()
    running = f"is at revision {facts.status.revision}" if facts.status else "does not answer"
    running += "" if facts.objects is None else f", and has {facts.objects} objects"
    if not facts.wal_files:
        return (
            f"the running etcd {running}",
            f"{facts.wal_dir} has no *.wal file: etcd would start empty",
            *list_both(facts),
            save,
        )
    return (
        f"the running etcd {running}",
        f"{facts.data_dir} has a database at revision {other.shown_revision or 'unknown'}, which is not in use",
        *list_both(facts),
        save if other.is_deleted else "nothing is lost: both copies are on the node",
    )


@check(
    "etcd.member_stale_entry",
    headline="etcd has a member that belongs to no node",
    on="control_plane",
    needs=("etcd",),
    at_boot="stays",
    reported_by=view.reference,  # whose member list is used
    explained_by=("kubelet.node_reset@master",),
    runbooks=("a-control-plane-node-is-gone",),
)
def member_stale_entry(node: Node, cluster: Cluster) -> Iterator[Verdict]:
    """A member belongs to no control plane node of the inventory, or to one that `host.gone=HOST` names.

    Repair: `etcd_stale_remove`, with consent.
    """
    peer = view.reference(cluster)
    if peer is None or peer.etcd is None:
        why = closed(cluster)
        yield CouldNotTell(why) if why else NotApplicable(no_reference(cluster))
        return
    entries, gone = stale_entries(cluster), gone_hosts(peer.etcd.members, cluster)
    if not entries:
        yield Ok()
    for entry in entries:
        urls = ", ".join(entry.peer_urls)
        summary = (
            "the etcd member list has an entry of no control plane node in the inventory: "
            f"{entry.name or '(no name)'} at {urls}"
        )
        if name := gone.get(entry.id):
            summary = f"the etcd member list still has {name}, which will not come back: {urls}"
        evidence = (f"member {hex_id(entry.id)}, {'learner' if entry.learner else 'voter: it counts for the quorum'}",)
        yield Found("warning", summary, evidence)


@check(
    "etcd.learner_stuck",
    headline="a new etcd member has not got its vote",
    on="control_plane",
    needs=("etcd",),
    at_boot="stays",
    explained_by=("etcd.replacement_unfinished",),
)
def learner_stuck(node: Node, cluster: Cluster) -> Verdict:
    """An etcd learner was not promoted to a voting member.

    Repair: `etcd_learner_promote`.
    """
    facts = facts_of(node, EtcdFacts)
    if not facts.here:
        return NotApplicable("etcd does not run on this node")
    peer = view.reference(cluster)
    if peer is None:
        return CouldNotTell(no_reference(cluster))
    if facts.readd or facts.manifest_held:
        return NotApplicable("its replacement is in progress")
    entry = view.entry_of(facts.peer_urls, facts_of(peer, EtcdFacts).members)
    if entry is None or not entry.learner:
        return Ok()
    state = "started" if entry.name else "never started"
    evidence = (f"member {hex_id(entry.id)} ({state}) is a learner in the member list of {peer.name}",)
    return Found("warning", f"the etcd member of {node.name} is still a learner and has no vote", evidence)
