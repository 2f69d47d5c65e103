"""Repair etcd_quorum_restore: when it is possible and what it would change."""

from __future__ import annotations

from dataclasses import replace

from ...._diagnose.common.node_gates import gone_consent
from ...._diagnose.etcd.etcd_sources import Source, older_members, revision_known, sources
from ...._diagnose.etcd.etcd_split import clusters
from ...._diagnose.etcd.etcd_stale_members import gone_hosts
from ...._diagnose.etcd.since_snapshot import Changes, changes_since, lines_of
from ...._diagnose.network.lost_addresses import moves
from ...._diagnose.pki.certificate_names import ca_keys
from ...._diagnose.views import etcd_membership as view
from ...._diagnose.views.backups import describe_backup
from ...._diagnose.views.etcd_corruption import agreement
from ...._diagnose.views.etcd_servers import hosts_of, users_of
from ...._diagnose.views.etcd_unused import below_mounts, runs_elsewhere, unsearched, unused_data
from ...._diagnose.views.last_shutdown import is_late
from ...._diagnose.views.rbac import START_EMPTY, started_empty
from ...._diagnose.workloads.pod_needs import image_donors
from ...._inspect.etcd.etcd import EtcdFacts
from ...._inspect.etcd.etcd_gateway import Member
from ...._inspect.text.flags import initial_members
from ....codec import to_plain
from ....model import Choice, Cluster, Finding, Node, facts_of
from ...clients.etcd_args import api_args, peer_args
from ...files.etcd_member_files import restored_files
from ...guards.etcd_hold import HoldArgs, plan_hold
from ...registry import Case, Planned, Refuse, Restarts, StepKind, Undoing, Visits
from ..etcd_effects import with_new_data
from ..members.preconditions import unusable_certificate
from .moved_pods import dangers, rivals_of
from .restore_args import RestoreArgs
from .restore_choices import UNPROTECTED, Occasion, choices_about, consent_for, further_consents, reason_for

_BUMP = 1_000_000_000  # revisions, as etcd.io recommends
_BUSY = 1000  # revisions in a second: more than a cluster writes on average


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[RestoreArgs]:
    count, codes = view.quorum(cluster), {f.code for f in findings}
    if why := next(filter(None, map(runs_elsewhere, cluster.etcd_hosts)), ""):
        raise Refuse(f"{why}; resolve that first (etcd.data_not_kept)", later=True)
    is_split = "etcd.members_disagree" in codes
    apart = {name for names in clusters(cluster) for name in names} if is_split else set()
    if unknown := [cluster.node(name) for name in count.unknown if name not in apart]:
        raise _undecided(unknown, cluster)
    facts = facts_of(node, EtcdFacts)
    if is_split and facts.status is not None:
        best = Source(node, "member", f"{facts.data_dir}/member/snap/db", facts.status.revision, facts.data_mtime)
    else:
        best = _best(node, cluster, snapshot_only=bool(codes & {"etcd.cluster_empty", "etcd.restore_asked"}))
    if best.kind == "snapshot" and (older := older_members(node, cluster)):
        raise Refuse(
            f"etcd on {node.name} is newer than on {', '.join(older)}, which could not join it after a restore: "
            f"copy the snapshot to {older[0]}, with its path and its time (scp -p), then run again"
        )
    if facts.own_wal:
        raise Refuse(
            f"the WAL of {node.name} is in {facts.wal_dir} and its other data in {facts.data_dir}: "
            "it is only restored automatically if both are in one directory"
        )
    if not is_split and (strangers := _strangers(facts, cluster)):
        raise Refuse(
            f"etcd also has a member at {', '.join(strangers)}, "
            "which is no host of the inventory and may have newer data: add its host to the group 'masters' or 'etcd'"
        )
    silent = [n for n in count.good if not revision_known(facts_of(cluster.node(n), EtcdFacts))]
    if silent and len(count.good) > 1:
        raise Refuse(f"the etcd member of {', '.join(silent)} does not answer, and may have newer data", later=True)
    changes = changes_since(cluster, node.name, best.path) or Changes()
    consent = _consent_with(changes, best, cluster, findings)
    others = [n for n in cluster.etcd_hosts if n.name != node.name and n.etcd is not None and n.etcd.here]
    held: dict[str, HoldArgs] = {n.name: {**plan_hold(n, cluster, ()).args, **api_args(n)} for n in others}
    elsewhere = [n.name for n in cluster.masters if n.etcd is not None and not n.etcd.here and n.apiserver is not None]
    own = {*facts.client_urls, *facts.peer_urls}  # the others may have the same URL of a load balancer
    urls = [
        u
        for n in others
        for u in (*facts_of(n, EtcdFacts).client_urls, *facts_of(n, EtcdFacts).peer_urls)
        if u not in own
    ]
    is_foreign = "etcd.snapshot_foreign" in cluster.allow
    is_earlier = facts.status is not None and best.revision <= facts.status.revision
    # Of a cluster with a quorum nothing is stopped before the snapshot is proven. If that fails, its members start.
    has_quorum = is_split or (view.reference(cluster) is not None and codes == {"etcd.restore_asked"})
    args: RestoreArgs = {
        "has_quorum": has_quorum,
        **plan_hold(node, cluster, ()).args,
        **api_args(node),
        **peer_args(node),
        "source": best.kind,
        "database": best.path,
        "archived": best.is_archived,
        "running": is_split,
        "salvaged": to_plain(best.salvage) if best.is_salvaged else None,
        "unprotected": UNPROTECTED in cluster.allow,
        "empty": not best.path,
        "source_revision": best.revision if is_earlier and not is_foreign else 0,
        "authorities": sorted({key for each in cluster.masters for key in ca_keys(each, "ca")}),
        "foreign": is_foreign,
        "moves": moves(cluster),
        "bump": _bump(best, cluster),
        "unfenced": not all(each.reachable for each in cluster.control_plane),
        "peers": image_donors(node, cluster),
        # Not refused here, because an earlier phase usually repairs them.
        "certificates": _unusable(node, others if has_quorum else [], cluster),
        "others": held,
        "other_urls": urls,
        "restart": elsewhere,
        "rivals": rivals_of(changes, cluster),
        "changes": list(lines_of(changes)),
    }
    args["pauses"] = [*args["others"], *args["rivals"]]
    title = f"restore the etcd quorum from the {best.kind} on {node.name} alone"
    if best.is_archived:
        title = f"restore etcd on {node.name} from {describe_backup(cluster)}"
    elif not best.path:
        title = f"start etcd on {node.name} as a new, empty cluster"
    elif is_split:
        title = f"continue with the etcd cluster of {node.name}, and add the other members to it"
    elif has_quorum:
        title = f"restore etcd from the snapshot on {node.name}, and add the other members again"
    title += ", even if the data is from another cluster" if is_foreign and best.kind == "snapshot" else ""
    title += ", even if its objects cannot be checked" if args["unprotected"] and best.path else ""
    return Planned(title, args, consent)


def _unusable(source: Node, must_join: list[Node], cluster: Cluster) -> str:
    """Describe the certificates with which the restored member would serve no client or stay alone, or return "".

    A running cluster may have such certificates, because connections outlive them.

    must_join is empty without a quorum, where a single member is better than none.
    """
    peers = [source, *must_join] if must_join else []
    found = [(source, unusable_certificate(source, cluster, "etcd-server"))]
    found += [(each, unusable_certificate(each, cluster, "etcd-peer")) for each in peers]
    return "; ".join(f"on {each.name}, {why}" for each, why in found if why)


def _undecided(nodes: list[Node], cluster: Cluster) -> Refuse:
    """Build the refusal for members in an unknown state, which may have data that no other member has."""
    if node := next((each for each in nodes if each.reachable), None):
        return Refuse(
            f"it is unknown whether {node.name} has usable etcd data "
            f"({'; '.join(view.condition(node, cluster).evidence)}): resolve that first, because what only its etcd "
            f"member has stored would be lost. If its data is lost for good, shut it down and allow "
            f"{gone_consent(node.name)}"
        )
    if late := [node.name for node in nodes if is_late(node, cluster)]:
        return Refuse(f"the last shutdown has switched {', '.join(late)} off, with data of etcd: switch that on first")
    return Refuse(
        f"{', '.join(each.name for each in nodes)} could not be inspected and may still have its data, "
        "with changes that no other etcd member has stored",
        " ".join(gone_consent(each.name) for each in nodes),
    )


def _bump(best: Source, cluster: Cluster) -> int:
    """Return by how much to raise the revision, so that it exceeds every revision that clients may have seen.

    That includes those after an earlier restore, even one that was undone.
    """
    running = (each.etcd.status.revision for each in cluster.etcd_hosts if each.etcd and each.etcd.status)
    seen = max(best.newest, *running, *(each.revision for each in (best, *sources(cluster))))
    was_rewound = any(each.etcd and each.etcd.rewound for each in cluster.etcd_hosts)
    # Machines that were lost again have no trace of an earlier restore from this backup. Only the time tells the two
    # apart.
    age = (cluster.now - cluster.backup.index.made).total_seconds() if best.is_archived and cluster.backup else 0
    return seen - best.revision + _BUMP * (2 if was_rewound else 1) + _BUSY * max(0, int(age))


def _consent_with(changes: Changes, best: Source, cluster: Cluster, findings: tuple[Finding, ...]) -> str:
    """Return the consent that names this source. A question also lists how the nodes differ from that source."""
    lacking = dangers(changes, cluster)
    try:
        return _consent(best, cluster, findings, list(lacking))
    except Refuse as no:
        covers = [item for items in lacking.values() for item in items]
        raise replace(no, diff=tuple(lines_of(changes)), covers=covers or no.covers) from None


def _consent(best: Source, cluster: Cluster, findings: tuple[Finding, ...], lacking: list[str]) -> str:
    """Return the consent that names this source. Without it or with others lacking, refuse and say what is lost."""
    node = best.node
    consent = consent_for(best, cluster) if best.path else START_EMPTY
    further = [each for each in further_consents(best) if each not in cluster.allow] + lacking
    if consent not in cluster.allow or further:
        consent = " ".join((consent, *further))
        if best.kind == "member" and facts_of(node, EtcdFacts).manifest_held and best.revision < best.newest:
            raise Refuse(
                f"an earlier run has stopped the etcd member of {node.name}, "
                "which must start before it is known whose data is the newest",
                later=True,
            )
        occasion = _occasion(cluster, {finding.code for finding in findings})
        choices = choices_about(best, cluster, occasion) if best.path else ()
        raise Refuse(reason_for(best, cluster, occasion), consent, choices=choices)
    return consent


def _occasion(cluster: Cluster, codes: set[str]) -> Occasion:
    if "etcd.members_disagree" in codes:
        return "split"
    if "etcd.cluster_empty" in codes:
        return "empty"
    return "asked" if "etcd.restore_asked" in codes and view.reference(cluster) else "no_quorum"


def _best(node: Node, cluster: Cluster, snapshot_only: bool) -> Source:
    """Return the best source on this node. Without one, refuse or, with consent, return an empty source."""
    found = next((each for each in sources(cluster, snapshot_only) if each.node is node), None)
    named = str(cluster.settings.get("kuberevive_etcd_snapshot") or "")
    if found is None and named:
        raise Refuse(
            f"{named} (kuberevive_etcd_snapshot) is a snapshot of etcd on no control plane node: correct the path"
        )
    if found is not None:
        is_chosen = named or (snapshot_only and started_empty(cluster) is None)
        if not is_chosen and (newer := below_mounts(cluster, found.written)):
            raise Refuse(f"there is newer data than {found.path}: {'; '.join(newer)}")
        return found
    is_empty = snapshot_only and started_empty(cluster) is not None
    unread = "".join(f"; {path} of {host}: {each.why}" for (host, path), each in cluster.salvages.items() if each.why)
    if snapshot_only and not is_empty:
        does = "set kuberevive_etcd_snapshot to the path of a snapshot on a control plane node, then run again"
        raise Refuse("no snapshot was named", wants_backup=True, choices=(Choice(does, is_preferred=True),))
    if unused := unused_data(cluster):
        back = Choice("put that data back in its place, then run again", is_preferred=True)
        raise Refuse(f"the data of etcd may not be lost: {'; '.join(unused)}", wants_backup=True, choices=(back,))
    if START_EMPTY not in cluster.allow:
        places = "; ".join(unsearched(cluster))
        why = (
            f"no etcd member has {'the earlier data' if is_empty else 'data with which it starts'}, and no snapshot "
            f"was found{unread}{places and f'. Not searched: {places}'}"
        )
        raise Refuse(why, START_EMPTY, wants_backup=True)
    return Source(node, "database", "", 0, 0)


def _strangers(facts: EtcdFacts, cluster: Cluster) -> list[str]:
    """Return the peer URLs in the member list that no inspected control plane node has."""
    known = {url for n in cluster.etcd_hosts if n.etcd is not None for url in n.etcd.peer_urls}
    # Without a list: those that it was started with, and that an API server still uses.
    initial = (Member(url, name, (url,)) for name, url in initial_members(facts.initial_cluster) if url)
    listed = facts.known_members or tuple(m for m in initial if users_of(hosts_of(m.peer_urls), cluster))
    gone = {*gone_hosts(listed, cluster), *(each.id for each in view.never_started(cluster))}
    return [", ".join(m.peer_urls) for m in listed if not known & set(m.peer_urls) and m.id not in gone]


StepKind[RestoreArgs](
    "etcd_quorum_restore",
    "etcd",
    12,
    _plan,
    with_new_data,
    answers=(
        *("etcd.quorum_lost", "etcd.cluster_empty", "etcd.restore_asked"),
        Case("etcd.members_disagree", when=lambda finding, node, cluster: not agreement(cluster).is_majority),
    ),
    apply="etcd_quorum_restore_apply.py",
    restarts=Restarts("kubelet"),
    visits=Visits(everyone=("controllers",), others=lambda args: args["others"], place="first"),
    files=restored_files,
    undo=Undoing(
        "never",
        "etcd has other data since then. The earlier data is in the run directories: restore-etcd.yml can restore it",
    ),
    doc="""Restore a lost etcd quorum from one surviving member.

Stops etcd on all other control plane nodes, and makes the surviving member the only one of its cluster: etcd does that
itself (C(--force-new-cluster)), with a copy of the data. The copy replaces the data only after it has answered a
linearizable read. Its revision is raised, so that clients read their objects again. The previous data is moved to the
run directory.

Before that, the data of every member is copied with checksums: to its run directory if that has room; that of the
other members to another control plane node if not.

If no member starts with its data, for example because the write-ahead logs are damaged, new data is made from a
database file or a snapshot on a control plane node, with C(etcdutl) or C(etcdctl) from the image of etcd: from the one
with the highest revision, or from the snapshot that C(kuberevive_etcd_snapshot) names. A file that turns out to be
damaged is not offered again. The cluster's backup comes last, with the consent C(backup.restore=TIME). With that
consent, C(restore-etcd.yml) prefers the backup to newer data.

Refused before anything is stopped if the server certificate of that member is unusable; if the cluster has a quorum,
also if the peer certificate of any member is. A snapshot is not restored on a node whose etcd has a later minor version
than a working member, which could not join again.

Of a database that is damaged, or older than its log, a fresh one is made first: of all pages that are whole, and of the
committed requests in the log. Objects whose owner or claim is lost are changed so that no controller deletes them, also
encrypted ones. Where that is not possible, it needs C(etcd.objects_unprotected). The original files are only read.

If the members belong to different clusters, that of the host in the consent continues. If no data is left at all, the
consent C(etcd.start_empty) lets the cluster begin anew.

The same is done if etcd was started without its data, and the cluster is new and empty, and if C(restore-etcd.yml) asks
for it.

Before a restore from a file, the pods and volumes of the nodes are compared with it. Pods whose name or volume the file
gives to another pod are stopped first, with their kubelets. A claim that would get an empty volume needs the consent
C(etcd.claims_emptied), and a pod that may have moved to a node that cannot be inspected C(etcd.pods_unseen).
If the file labels a pod as a primary that has restarted since, the other servers of its database are stopped first,
too. If that pod does not run while they do, the restore needs C(etcd.primary_outdated). If one of them is
on a node that cannot be inspected, it needs C(etcd.pods_unseen).

Afterwards, M(kuberevive.cluster.etcd_member_replace) adds the other members again, one at a time.

Changes that only the other members had stored are lost, so it needs the consent C(etcd.quorum_restore=HOST) with the
name of the surviving member, or C(etcd.snapshot_restore=HOST:PATH) with the snapshot. One with another CA or other
members also needs C(etcd.snapshot_foreign), and one of which a part is destroyed C(etcd.snapshot_damaged).
""",
).register()
