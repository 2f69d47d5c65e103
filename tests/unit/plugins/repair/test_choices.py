"""A refusal puts the operator's choices side by side. Each choice says what it loses, and its command works."""

from __future__ import annotations

import shlex
from dataclasses import replace
from itertools import pairwise

import pytest
from builders.backups import INDEX, with_backup
from builders.captured import captured
from builders.etcd_nodes import EMPTY, NOW, SILENT, cluster, decide, facts, members

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.runbooks import ERRORS, refs_for
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.engine import finding_types
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.etcd import salvage_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_snapshots import Snapshot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.salvage import Salvage
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import LastBackup
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.consents import CONSENTS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.choices import (
    as_lines,
    from_data,
    listed,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.rerun import own_variables
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.codec import to_plain
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Choice, Cluster, Refusal

AGAIN = ("kuberevive recover", "-i hosts.ini")
PANIC = '{"level":"panic","msg":"assertion failed: Page expected to be: 3609, but self identifies as 0"}'
DATABASE = "/var/lib/etcd/member/snap/db"
KINDS = {"clusterroles": 70, "events": 61, "flowschemas": 13, "pods": 12, "deployments": 3, "persistentvolumes": 1}
WHOLE = Salvage(revision=6000, kinds=KINDS, is_damaged=True, is_of_kubernetes=True, from_log=41, has_log_end=True)
NOTED = LastBackup(int(NOW.timestamp()) - 8 * 60, "/srv/backups")
HOST = captured("current", "healthy").node("m1").host
SALVAGE = r"""
   A: Salvage the etcd database and log of m1: revision 6000, written 2026-01-02
      03:01 UTC (3 minutes ago).
      Loses: nothing: the database and the log have every change that etcd
             stored
      Keeps: 160 objects are saved (among them persistentvolumes: 1,
             deployments: 3, pods: 12); 41 changes from the write-ahead log
      kuberevive recover -i hosts.ini --allow etcd.quorum_restore=m1

   B: Restore etcd from the backup of 2026-01-02 02:56 UTC (8 minutes ago),
      proven by a test restore.
      Loses: - all later changes to Kubernetes objects, such as new or edited
               workloads, Secrets and claims
             - pods that were created later: they are stopped
             - later switchovers of databases: the earlier primary gets its role
               back
      Needs: the backup's private key: write the path of its file in place of
             KEYFILE
      kuberevive restore-etcd -i hosts.ini -e kuberevive_backup=/srv/backups \
        -e kuberevive_backup_key=KEYFILE \
        --allow backup.restore=20260102T025605Z

   C: Do nothing.
      Then:  etcd and the Kubernetes API stay down. Running pods go on, but no
             pod is scheduled or moved
"""


def damaged(found: Salvage = WHOLE, noted: LastBackup | None = NOTED, others=(), **more) -> Cluster:
    """The database of m1 is damaged. Without `others`, m1 is the only member."""
    known = members(1 + len(others))
    peers = tuple(f"{each.name}={each.peer_urls[0]}" for each in known)
    torn = facts(1, **{**SILENT, "log_tail": (PANIC,), "db_revision": 6000, "initial_cluster": peers, **more})
    seen = cluster(torn, *others)
    first = replace(seen.nodes[0], host=replace(HOST, last_backup=noted))
    return replace(seen, nodes=(first, *seen.nodes[1:]), salvages={("m1", DATABASE): found})


def choices(seen: Cluster):
    return listed([no for no in decide(seen)[2] if no.kind == "etcd_quorum_restore"], seen, AGAIN)


def after(seen: Cluster, choice) -> Cluster:
    """The cluster as the run of that choice's command sees it."""
    words = shlex.split(" ".join(choice.command))
    options = list(pairwise(words))
    settings = {name: value for flag, given in options if flag == "-e" for name, value in own_variables(given).items()}
    allow = frozenset(name for flag, given in options if flag == "--allow" for name in given.split(","))
    return replace(seen, allow=allow, settings={**settings, "kuberevive_etcd_restore": words[1] == "restore-etcd"})


def restored_from(seen: Cluster) -> list[str]:
    return [step.args["database"] for step in decide(seen)[1] if step.kind == "etcd_quorum_restore"]


def test_a_damaged_database_offers_the_salvage_the_backup_and_nothing() -> None:
    seen = damaged(data_mtime=int(NOW.timestamp()) - 180, log_mtime=int(NOW.timestamp()))
    assert "".join(f"{line.text}\n" for line in as_lines(choices(seen), 80)) == SALVAGE


def test_the_command_of_each_choice_restores_what_that_choice_names() -> None:
    seen = damaged(noted=LastBackup(int(INDEX.made.timestamp()), "/srv/backups"))
    salvage, backup, nothing = choices(seen)
    assert restored_from(after(seen, salvage)) == [DATABASE]
    assert restored_from(with_backup(after(seen, backup))) == [INDEX.name]
    assert nothing.command == ()


def test_a_recovery_never_prefers_the_backup_to_newer_data_that_is_whole() -> None:
    """The consent may have been given to rebuild a machine."""
    assert restored_from(with_backup(damaged(), allow=(f"backup.restore={INDEX.stamp}",))) == []


def test_an_older_snapshot_without_gaps_is_offered_beside_a_salvage_with_gaps_and_the_other_way_round() -> None:
    night = Snapshot("/x.db", 4096 + 32, 100, 5000)
    seen = damaged(replace(WHOLE, gaps=1, first_gap=5500), None, snapshots=(night,))
    snapshot, salvage, _ = choices(seen)
    assert restored_from(after(seen, snapshot)) == ["/x.db"]
    assert restored_from(after(seen, salvage)) == [DATABASE]


@pytest.mark.parametrize(
    "seen",
    [
        damaged(replace(WHOLE, gaps=1, first_gap=5000)),
        damaged(replace(WHOLE, has_log_end=False)),
        damaged(replace(WHOLE, left_out=2)),
        damaged(replace(WHOLE, unverified=("secrets/shop/key",))),
        damaged(replace(WHOLE, unread=1, closed=("secrets/shop/key",))),
        damaged(replace(WHOLE, doubtful=("secrets/shop/key",))),
        damaged(replace(WHOLE, lost=("deployments/shop/web",))),
        damaged(replace(WHOLE, revision=5990)),
        damaged(others=(facts(2, **EMPTY), facts(3, **EMPTY))),
    ],
)
def test_nothing_is_said_to_be_lost_only_with_a_proof(seen: Cluster) -> None:
    (salvage,) = (each for each in choices(seen) if each.is_proposed)
    assert salvage.loses
    assert [text for text in salvage.loses if text.startswith("nothing")] == []


def test_what_applications_lose_comes_first() -> None:
    names = ("configmaps/kube-system/coredns", "flowschemas/probes", "shop.io/carts/shop/a", "statefulsets/shop/db")
    first = next(salvage_text.lost(replace(WHOLE, gaps=1, lost=names)))
    assert first.endswith(
        ": statefulsets/shop/db, shop.io/carts/shop/a, configmaps/kube-system/coredns, flowschemas/probes"
    )


def test_lost_owners_are_sorted_alike_and_the_count_of_the_rest_stays_last() -> None:
    names = ("Deployment kube-system/coredns", "ReplicaSet shop/web-1", "Deployment shop/web", "9 more")
    assert next(salvage_text.lost(replace(WHOLE, gaps=1, lost=names))).endswith(
        ": Deployment shop/web, Deployment kube-system/coredns, ReplicaSet shop/web-1, 9 more"
    )


def test_the_backup_says_whether_it_is_proven_and_what_it_needs() -> None:
    opened = with_backup(damaged(noted=None))
    assert ("proven by a test restore" in choices(opened)[1].does, choices(opened)[1].needs) == (True, ())
    index = replace(opened.backup.index, proof=replace(opened.backup.index.proof, problems=("etcd did not start",)))
    assert (
        "NOT proven: etcd did not start" in choices(replace(opened, backup=replace(opened.backup, index=index)))[1].does
    )
    assert "kuberevive_backup_endpoint" in choices(damaged(noted=replace(NOTED, location="s3://b/p")))[1].needs[-1]


def test_without_a_backup_the_refusal_says_that_none_is_known() -> None:
    seen = damaged(noted=None)
    assert [each.does for each in choices(seen)][1:] == ["do nothing"]
    assert next(no.reason for no in decide(seen)[2] if no.consent).endswith("No backup is known")


@pytest.mark.parametrize("location", ["/my backups", "/b; reboot", "/{{ 7 * 7 }}", "/$(id)'"])
def test_the_location_that_a_node_has_noted_stays_text(location: str) -> None:
    words = shlex.split(" ".join(choices(damaged(noted=replace(NOTED, location=location)))[1].command))
    (given,) = (word for word in words if '"kuberevive_backup"' in word)
    assert given == f'{{"kuberevive_backup": {"!unsafe " * ("{" in location)}"{location}"}}'


@pytest.mark.parametrize("name", CONSENTS)
def test_every_consent_has_one_proposed_choice_and_ends_with_doing_nothing(name: str) -> None:
    found = listed([Refusal("kind", "m1", ("a.b",), "why", name)], cluster(), AGAIN)
    (proposed,) = (each for each in found if each.is_proposed)
    assert proposed.command[-1] == f"--allow {name}"
    assert (found[-1].does, found[-1].command, bool(found[-1].leaves[0])) == ("do nothing", (), True)
    assert [line.text for line in as_lines(found, 80) if len(line.text) > 80 or {"{", "`"} & set(line.text)] == []
    assert from_data(to_plain(found)) == found


def test_a_refusal_that_nothing_can_answer_has_no_choices() -> None:
    assert listed([Refusal("kind", "m1", ("a.b",), "why")], cluster(), AGAIN) == ()


def test_no_choice_is_left_out_of_a_long_list() -> None:
    many = tuple(Choice(f"way {number}") for number in range(30))
    found = listed([Refusal("kind", "m1", (), "why", "addon.missing", choices=many)], cluster(), AGAIN)
    assert (len(found), found[-1].title) == (32, "AF: Do nothing.")


def test_the_link_of_a_damaged_database_leads_to_that_error() -> None:
    refs = {each.code: each.refs for each in decide(damaged())[0]}
    assert refs["etcd.member_data_lost"] == ("docs/runbooks/etcd-database-is-damaged.md",)
    assert refs["etcd.quorum_lost"][0] == "docs/runbooks/etcd-database-is-damaged.md"


@pytest.mark.parametrize(
    ("code", "line", "first"),
    [
        ("etcd.member_data_lost", "panic: tocommit(71) is out of range [lastIndex(68)].", "tocommit-is-out-of-range"),
        ("etcd.member_data_lost", "its data directory is empty", "tocommit-is-out-of-range"),
        ("etcd.member_data_lost", "panic: freepages: failed to get all reachable pages", "etcd-database-is-damaged"),
        ("runtime.database_corrupted", PANIC, "containerd-sock-connection-refused"),
        ("kubelet.down", "running with swap on is not supported", "running-with-swap-on-is-not-supported"),
        ("kubelet.down", "write /var/lib/kubelet/a: no space left on device", "no-space-left-on-device"),
        (
            "kubelet.down",
            "inotify_add_watch /sys/fs/cgroup: no space left on device",
            "kubelet-does-not-start-after-a-reboot",
        ),
        (
            "apiserver.down",
            "x509: certificate has expired or is not yet valid: current time 2026-01-02T03:04:05Z is before 2027",
            "certificate-is-not-yet-valid",
        ),
    ],
)
def test_the_link_follows_the_error(code: str, line: str, first: str) -> None:
    assert refs_for(finding_types()[code], (line,))[0] == f"docs/runbooks/{first}.md"


def test_every_error_has_its_runbook() -> None:
    assert ERRORS.keys() <= {page for declared in finding_types().values() for page in declared.runbooks}
