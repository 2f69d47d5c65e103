"""Checks of layer etcd: members judged by their data on disk first, by their responses second."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timezone

from ..._inspect.etcd.etcd import EtcdFacts
from ...model import Cluster, Node, facts_of
from ..common.advice import FIND_ETCD_DATA, FIND_LOAD, KEEP_ETCD_DATA, RESTORE_MANIFEST, Advice
from ..common.backoff import etcd_overdue
from ..common.checklist import CouldNotTell, FindingType, Found, NotApplicable, Ok, Verdict, check
from ..common.failure_rules import search
from ..common.file_problems import FILE_PROBLEMS
from ..common.shared_causes import CERT_UNUSABLE, CONTAINER_UNUSABLE, NO_STATIC_PODS
from ..edits.failures import with_reason
from ..views import etcd_membership as view
from ..views.etcd_log import obstacle
from ..views.etcd_servers import asks_others_too
from ..views.pace import why_slow
from ..workloads.pod_needs import kubelet_says
from .rolled_back import older_than_others

__all__: list[str] = []

_ENOUGH = 5000  # fsyncs; the boot of a node makes many slow ones
# The share of slow fsyncs above which a disk is reported.
_HARMFUL = 0.01
_MANY = 10  # changes of leader; a reboot or an upgrade of all members makes a few


def _was_kubeadms(node: Node) -> bool:
    """Return whether kubeadm has made certificates for a local etcd, and an API server that is down names no other."""
    api = node.apiserver
    is_local = (
        api is not None and not api.serves and set(api.etcd_servers) <= {"https://127.0.0.1:2379", "https://[::1]:2379"}
    )
    return is_local and node.pki is not None and (cert := node.pki.cert("etcd-peer")) is not None and cert.state == "ok"


@check(
    "etcd.manifest_broken",
    headline="the manifest of etcd is missing or damaged",
    on="control_plane",
    needs=("etcd",),
    at_boot="fails",
    explained_by=("kubelet.node_reset",),
    runbooks=("static-pod-manifest-is-empty",),
    advice=RESTORE_MANIFEST,
)
def manifest_broken(node: Node, cluster: Cluster) -> Verdict:
    """The manifest of etcd is missing, empty or not a Pod.

    Repair: `manifest_restore`: recreates it from another control plane node, from a backup, from a saved copy or with
    kubeadm; never without the data of the member.
    """
    facts = facts_of(node, EtcdFacts)
    if facts.unit:
        return NotApplicable(f"etcd is not a static pod on this node, but the unit {facts.unit}")
    if facts.manifest is None:
        others = [n.name for n in cluster.etcd_hosts if n.etcd is not None and n.etcd.here]
        if not others and not _was_kubeadms(node):
            return NotApplicable("etcd does not run on this node")
        if why := view.has_no_member(node, cluster):
            return NotApplicable(f"etcd does not run on this node: {why}")
        if node.apiserver is None:
            return CouldNotTell("there is no etcd manifest, and the etcd servers of kube-apiserver could not be read")
        summary = f"{node.name} has no etcd manifest in {facts.manifests_dir or 'its manifests directory'}"
        return Found("critical", summary, (f"control plane nodes that have one: {', '.join(others) or 'none'}",))
    path = facts.manifest.path
    if not facts.manifest.usable:
        problem = FILE_PROBLEMS.get(facts.manifest.state, f"is {facts.manifest.state}")
        return Found(
            "critical", f"{path} {problem}, so etcd cannot be started", (f"{path}: {facts.manifest.size} bytes",)
        )
    if not facts.parses:
        found = Found("critical", f"{path} is not a valid Pod, so etcd cannot be started", (path,))
        return with_reason(found, node, cluster, "etcd", only_own=True)
    missing = [
        flag for flag, value in (("--name", facts.name), ("--initial-cluster", facts.initial_cluster)) if not value
    ]
    if missing:
        return Found("warning", f"{path} lacks {' and '.join(missing)}", (path,))
    return Ok()


@check(
    "etcd.unit_damaged",
    headline="the settings file of etcd is empty",
    on="control_plane",
    needs=("etcd",),
    at_boot="stays",
    runbooks=("a-component-fails",),
    advice=Advice(
        "put etcd's settings back from a backup, or write them like those of another member",
        "systemctl cat {etcd_unit}",
    ),
)
def _unit_damaged(node: Node, cluster: Cluster) -> Verdict:
    """The settings file of etcd's unit, such as `/etc/etcd.env`, is empty.

    Repair: `unit_restore`, if the run has the cluster's backup. The files of other members have their own names and
    certificates.
    """
    facts = facts_of(node, EtcdFacts)
    if not facts.unit:
        return NotApplicable("etcd does not run as a unit on this node")
    if facts.parses or not facts.empty_files:
        return Ok()
    summary = f"{' and '.join(facts.empty_files)} is empty, so etcd does not know its name, its data and its peers"
    return Found("critical", summary, (f"restore it from a backup, then restart {facts.unit}.service",))


@check(
    "etcd.member_data_lost",
    headline="an etcd member has no usable data",
    on="control_plane",
    needs=("etcd",),
    at_boot="stays",
    vital="it is unknown whether the etcd data on this node is usable",
    explained_by=("kubelet.node_reset", "host.mount_missing@mount", "etcd.data_corrupt@any"),
    runbooks=("tocommit-is-out-of-range",),
    advice=KEEP_ETCD_DATA,
    also=(
        FindingType(
            "etcd.data_dir_empty",
            headline="etcd has lost its data, and would start an empty cluster",
            at_boot="stays",
            explained_by=("kubelet.node_reset", "host.mount_missing@mount"),
            runbooks=("an-empty-cluster-answers",),
            advice=FIND_ETCD_DATA,
        ),
        FindingType(
            "etcd.member_removed",
            headline="a member was removed from etcd",
            at_boot="stays",
            runbooks=("tocommit-is-out-of-range",),
            advice=KEEP_ETCD_DATA,
        ),
    ),
)
def member_data(node: Node, cluster: Cluster) -> Verdict:
    """A member's data is empty, unusable or rolled back, or has changes that a rolled-back quorum lacks.

    Repair: `etcd_member_replace`: verifies the quorum, then removes the member and adds it again; with consent if it
    may have changes that the others lack.

    `etcd.data_dir_empty`: The first control plane node has lost its etcd data, and its manifest would start a new,
    empty cluster.

    Repair: `etcd_member_replace`; it never starts as a new cluster.

    `etcd.member_removed`: The member was removed from the etcd cluster.

    Repair: `etcd_member_replace`.
    """
    facts = facts_of(node, EtcdFacts)
    seen = view.condition(node, cluster)
    if seen.state == "none":
        return NotApplicable("etcd does not run on this node")
    if seen.state == "unknown":
        return CouldNotTell("; ".join(seen.evidence))
    if seen.state == "good":
        return Ok()
    first = view.is_first(facts)
    if seen.state == "rogue":
        return _found(
            "etcd.data_dir_empty",
            f"etcd on {node.name} started as a new, empty cluster next to the real one",
            seen,
            first,
        )
    if seen.state == "removed":
        return _found(
            "etcd.member_removed", f"the etcd member of {node.name} was removed from the cluster", seen, first
        )
    if seen.has_more:
        text = f"the etcd quorum was rolled back: {node.name} has changes that the other members lack"
        keep = (
            f"to continue with its data instead, copy {facts.data_dir}/member/snap/db to another place, "
            "and use restore-etcd.yml"
        )
        return _found("etcd.member_data_lost", text, replace(seen, evidence=(*seen.evidence, keep)), first)
    if seen.state == "unusable" and seen.is_rolled_back:
        text = f"the etcd data of {node.name} was rolled back: it lacks changes that this member had stored"
        also = older_than_others(node, cluster)
        return _found("etcd.member_data_lost", text, replace(seen, evidence=(*seen.evidence, *also)), first)
    if seen.state == "unusable":
        return _found("etcd.member_data_lost", f"the etcd data of {node.name} is unusable", seen, first)
    if first:
        source = "unit" if facts.unit else "manifest"
        text = f"the etcd data directory of {node.name} is empty, and its {source} would start a new, empty cluster"
        return _found("etcd.data_dir_empty", text, seen, first)
    return _found("etcd.member_data_lost", f"the etcd member of {node.name} has lost its data", seen, first)


def _found(code: str, summary: str, seen: view.Condition, first: bool) -> Found:
    """Build a critical finding about a member; with `first`, add its --initial-cluster flags as evidence."""
    facts = facts_of(seen.node, EtcdFacts)
    manifest = (
        f"--initial-cluster={','.join(facts.initial_cluster)} "
        f"--initial-cluster-state={facts.initial_state or '(absent)'}",
    )
    return Found("critical", summary, seen.evidence + (manifest if first else ()), code=code)


@check(
    "etcd.start_unsafe",
    headline="an etcd member would start without its data",
    on="control_plane",
    needs=("etcd",),
    at_boot="fails",
    explained_by=("kubelet.node_reset", "etcd.member_data_lost", "etcd.data_dir_empty", "etcd.member_removed"),
    runbooks=("an-empty-cluster-answers",),
)
def start_unsafe(node: Node, cluster: Cluster) -> Verdict:
    """The kubelet would start a member that has lost its data, which could form a new cluster or a wrong quorum.

    Repair: `etcd_hold`, even if the member cannot be replaced yet: moves the manifest away until then; for a systemd
    unit, a drop-in prevents the start.
    """
    facts = facts_of(node, EtcdFacts)
    seen = view.condition(node, cluster)
    if seen.state not in view.LOST:
        return NotApplicable("its etcd can be started safely")
    api = f"unit {facts.apiserver_unit}" if facts.apiserver_unit else facts.apiserver_manifest
    if asks_others_too(node):
        # The API server stays as healthy as the other members.
        api = ""
    if facts.manifest_held and (facts.apiserver_held or not api):
        return NotApplicable("it is already kept from starting")
    who = "systemd" if facts.unit else "the kubelet"
    evidence = tuple(path for path in (facts.source, api) if path)
    also = " and kube-apiserver" if api else ""
    summary = f"{who} on {node.name} would start etcd{also} before the member is replaced"
    return Found("warning", summary, evidence)


@check(
    "etcd.replacement_unfinished",
    headline="the replacement of an etcd member was interrupted",
    on="control_plane",
    needs=("etcd",),
    at_boot="stays",
    explained_by=("etcd.member_data_lost", "etcd.data_dir_empty", "etcd.member_removed"),
    runbooks=("tocommit-is-out-of-range",),
    advice=KEEP_ETCD_DATA,
)
def replacement_unfinished(node: Node, cluster: Cluster) -> Verdict:
    """An earlier replacement of the etcd member was interrupted.

    Repair: `etcd_release` or `etcd_member_replace`.
    """
    facts = facts_of(node, EtcdFacts)
    held = tuple(path for path in (facts.manifest_held, facts.apiserver_held) if path)
    if not held and not facts.readd:
        return Ok()
    if facts.readd or not facts.manifest_held:
        summary = f"the replacement of the etcd member of {node.name} was started, but not finished"
    else:
        summary = (
            f"an earlier run keeps etcd on {node.name} from starting until its member is replaced, "
            "which is not done yet"
        )
    evidence = (*held, *((f"new member {facts.readd}",) if facts.readd else ()))
    return Found("critical", summary, evidence)


@check(
    "etcd.data_owner_wrong",
    headline="the data of etcd belongs to another user",
    on="control_plane",
    needs=("etcd",),
    at_boot="stays",
    explained_by=("kubelet.node_reset",),
    runbooks=("a-component-fails",),
    advice=Advice("give {etcd_data} back to the user that etcd runs as", "ls -ld {etcd_data} {etcd_data}/member"),
)
def data_owner(node: Node, cluster: Cluster) -> Verdict:
    """etcd does not start, because another user owns its data.

    Repair: `etcd_data_owner`: gives the data directory back to that user, with the mode 0700.
    """
    facts = facts_of(node, EtcdFacts)
    if view.condition(node, cluster).state != "good" or facts.status is not None:
        return NotApplicable("this node has no etcd member that does not start although it has its data")
    said = obstacle(facts)
    if not search(said, "etcd_denied") or not facts.blocked.data:
        return Ok()
    summary = (
        f"etcd on {node.name} cannot access its own data: it runs as {facts.blocked.user}, "
        f"who does not own all of {facts.data_dir}"
    )
    return Found("critical", summary, (said, *facts.blocked.data[:5]))


@check(
    "etcd.member_unreachable",
    headline="an etcd member does not answer",
    on="control_plane",
    needs=("etcd",),
    at_boot="may_pass",
    vital="it is unknown whether this etcd member answers; if it does not, it is missing from the quorum",
    explained_by=(
        "kubelet.node_reset",
        "pki.ca_differs",
        "pki.ca_missing",
        "pki.cert_untrusted",
        "etcd.member_data_lost",
        "etcd.data_dir_empty",
        "etcd.member_removed",
        "etcd.data_owner_wrong",
        "etcd.older_than_data",
        "kubelet.named_file_missing",
        "pki.certs_copied",
        "etcd.start_overdue",
        *CERT_UNUSABLE,
        *NO_STATIC_PODS,
        *CONTAINER_UNUSABLE,
        "host.disk_full",
        "kubelet.manifest_shadowed",
        "etcd.learner_stuck",
        "etcd.replacement_unfinished",
        "etcd.quorum_lost@any",
        "etcd.data_corrupt@any",
        "etcd.data_inconsistent@any",
        "etcd.manifest_broken@any",
        "pki.ca_missing@any",
        "pki.ca_differs@any",
        "pki.cert_untrusted@any",
        "pki.certs_copied@any",
        "runtime.image_missing@any",
        "runtime.image_damaged@master",
        "pki.ca_expired@master",
        "pki.cert_expired@master",
        "kubelet.down@master",
        "kubelet.drop_in_missing@master",
        "host.service_disabled",
        "network.blocked@any",
    ),
    runbooks=("a-component-fails", "after-a-power-loss"),
)
def member_unreachable(node: Node, cluster: Cluster) -> Verdict:
    """An etcd member has its data, but does not answer. The summary says [why](report.md#why-a-component-does-not-run),
    or another finding does.

    Repair: repair its cause.
    """
    facts = facts_of(node, EtcdFacts)
    seen = view.condition(node, cluster)
    if seen.state != "good":
        return NotApplicable("this node has no etcd member that could answer")
    if not facts.asked_with:
        return _not_asked(node, cluster, facts)
    if facts.linearizable:
        return Ok()
    if facts.closed and facts.linearizable is None:
        return CouldNotTell(f"{facts.endpoint} answers, but {facts.closed}")
    if facts.status is None and search(facts.ask_error, "issuer_unknown"):
        return CouldNotTell(
            f"{facts.endpoint}: its CA is an intermediate CA, "
            "which curl on this node does not trust without the root CA"
        )
    # A member without a quorum is silent, too, so the finding stays unless the member was watched.
    if node.paces is not None and (slow := why_slow(node, "etcd")):
        return CouldNotTell(slow)
    evidence = tuple(line for line in (f"{facts.endpoint}: {facts.ask_error}", *seen.evidence) if line)
    voters = sum(not each.learner for each in facts.known_members)
    if voters > len(cluster.etcd_hosts):
        evidence += (
            f"it lists {voters} voting members, more than the inventory has; a quorum needs {voters // 2 + 1}",
        )
    if facts.status is not None or facts.gateway_off:
        errors = ", ".join(facts.status.errors) if facts.status is not None else ""
        summary = f"etcd on {node.name} is running, but does not reach a quorum"
        return Found("critical", summary, (*evidence, errors) if errors else evidence, settling=True)
    summary = f"etcd on {node.name} does not answer, although it has its data"
    evidence = tuple(filter(None, (obstacle(facts), *evidence, *kubelet_says(node, "etcd"))))
    return with_reason(Found("critical", summary, evidence, settling=True), node, cluster, "etcd")


def _not_asked(node: Node, cluster: Cluster, facts: EtcdFacts) -> Verdict:
    """Judge a member that could not be queried. One that exits because of its own configuration needs no query."""
    silent = Found("critical", f"etcd on {node.name} does not answer, although it has its data")
    if (found := with_reason(silent, node, cluster, "etcd", only_own=True)) is not silent:
        return found
    if facts.manifest is not None and facts.parses and "--listen-client-urls" not in facts.manifest.content:
        return CouldNotTell("its manifest has no --listen-client-urls, at which the member could be queried")
    return CouldNotTell("there is no curl on this node to query the member with", lacks=("curl",))


@check(
    "etcd.start_overdue",
    headline="the kubelet has not started etcd",
    on="control_plane",
    needs=("etcd",),
    at_boot="stays",
)
def start_overdue(node: Node, cluster: Cluster) -> Verdict:
    """The kubelet has not started etcd, because it waits for a kube-apiserver that hangs without etcd.

    Repair: `kubelet_start`: stops that kube-apiserver, so that the kubelet starts both.
    """
    if view.condition(node, cluster).state != "good":
        return NotApplicable("this node has no etcd member that should be running")
    if facts_of(node, EtcdFacts).listening:
        return Ok()
    api = node.apiserver
    if api is None or node.kubelet is None:
        return CouldNotTell("the kubelet and kube-apiserver could not be inspected")
    if not etcd_overdue(node):
        return Ok()
    since = api.now - api.kubelet_started
    return Found(
        "warning",
        f"the kubelet has not started etcd for {since} s: "
        "kube-apiserver still runs without etcd and does not answer the kubelet",
        (
            f"the kubelet started {since} s ago, kube-apiserver {api.now - api.started} s ago",
            f"{facts_of(node, EtcdFacts).endpoint}: {facts_of(node, EtcdFacts).ask_error}",
        ),
        settling=True,
    )


@check(
    "etcd.disk_slow",
    headline="the disk of etcd is slow",
    on="control_plane",
    needs=("etcd",),
    at_boot="stays",
    advice=FIND_LOAD,
)
def disk_slow(node: Node, cluster: Cluster) -> Verdict:
    """More than 1 % of a member's writes to its log or database took over half a second.

    Repair: reported only. etcd needs a fast disk (SSD) that it shares with nothing else.
    """
    facts = facts_of(node, EtcdFacts)
    seen = facts.fsyncs
    if seen is None:
        return NotApplicable("no metrics of an etcd member were read")
    counted = ((seen.slow, seen.count), (seen.slow_commits, seen.commits))
    share = max((slow / count for slow, count in counted if count >= _ENOUGH), default=0)
    if share <= _HARMFUL:
        return Ok()
    return Found(
        "warning",
        f"the disk of etcd on {node.name} is too slow: {share:.0%} of its writes took longer than half a second",
        (
            f"{facts.wal_dir}: {seen.slow} of {seen.count} fsyncs took longer than 0.512 s (99th percentile: "
            f"{seen.p99} s)",
            f"{facts.data_dir}: {seen.slow_commits} of {seen.commits} commits of the database took that long",
            f"leader changes since etcd started: {seen.leader_changes}",
        ),
    )


def _least_stable(cluster: Cluster) -> Node | None:
    """Return the master whose etcd has seen the most leader changes per hour since its own start."""
    rates = {n.name: rate for n in cluster.etcd_hosts if (rate := _changes_an_hour(n, cluster)) is not None}
    return cluster.node(max(rates, key=lambda name: rates[name])) if rates else None


def _changes_an_hour(node: Node, cluster: Cluster) -> float | None:
    """Return the leader changes per hour since the member started, or None if unknown."""
    seen = node.etcd.fsyncs if node.etcd is not None else None
    if seen is None or not seen.started:
        return None
    return seen.leader_changes / max(1.0, (cluster.now.timestamp() - seen.started) / 3600)


@check(
    "etcd.leader_unstable",
    headline="etcd keeps changing its leader",
    on="control_plane",
    needs=("etcd",),
    at_boot="stays",
    reported_by=_least_stable,
    explained_by=("etcd.disk_slow@any",),
    advice=FIND_LOAD,
)
def leader_unstable(node: Node, cluster: Cluster) -> Verdict:
    """etcd has elected a leader at least ten times, and more than once an hour: usually a disk, the network or a CPU is
    too slow.

    Repair: reported only.
    """
    seen, rate = facts_of(node, EtcdFacts).fsyncs, _changes_an_hour(node, cluster)
    if seen is None or rate is None:
        return NotApplicable("no metrics of an etcd member were read")
    if seen.leader_changes < _MANY or rate <= 1:
        return Ok()
    since = f"{datetime.fromtimestamp(seen.started, timezone.utc):%Y-%m-%d %H:%M} UTC"
    return Found(
        "warning",
        f"etcd has changed its leader {seen.leader_changes} times since {since}",
        (f"counted by the member on {node.name} since it was started: {rate:.1f} times an hour",),
    )
