"""What is planned with a backup, and for blank machines, on a captured cluster."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest
from builders.backups import INDEX, entry, with_backup
from builders.captured import captured, changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.etcd.etcd_sources import sources
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.backup import BACKUP, Machine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_snapshots import Snapshot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import LastBackup, Unfinished
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.accounts import AccountKey
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.choices import in_one_line
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.observe import unreachable
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.preflight import problems

HEALTHY = captured("current", "healthy")
MASTERS = ("m1", "m2", "m3")
RESTORE = f"backup.restore={INDEX.stamp}"
SAVED = tuple(Machine(name, hostname=name, node_name=name) for name in (*MASTERS, "w1"))
NO_DATA = {"status": None, "linearizable": None, "listening": False, "members": (), "data_there": False, "wal_files": 0}
NO_DATA |= {"db_size": 0, "db_used": -1, "db_revision": 0, "snapshots": ()}


def bare(*names, allow=()):
    nodes = (
        replace(unreachable(n.name, n.groups, "no kubelet", n.seen_at), is_bare=True) if n.name in names else n
        for n in HEALTHY.nodes
    )
    return replace(HEALTHY, nodes=tuple(nodes), allow=frozenset(allow))


def planned(cluster, kind):
    diagnosis = diagnosed(cluster)
    return [s for s in diagnosis.steps if s.kind == kind], [r for r in diagnosis.refusals if r.kind == kind]


def without_data():
    cluster = HEALTHY
    for name in MASTERS:
        cluster = changed(cluster, name, "etcd", **NO_DATA)
    return cluster


@pytest.mark.parametrize(("host", "peer"), [("m1", "m2"), ("w1", "m1")])
def test_a_blank_machine_is_only_rebuilt_with_a_consent_that_names_it(host, peer):
    steps, refusals = planned(bare(host, allow=["node.rebuild=m3", RESTORE]), "node_rebuild")
    assert (steps, [each.consent for each in refusals]) == ([], [f"node.rebuild={host}"])
    assert ("gets the keys" in in_one_line(refusals[0], HEALTHY)) is (host != "w1")
    (step,), _ = planned(with_backup(bare(host, allow=[f"node.rebuild={host}"]), *SAVED[:3]), "node_rebuild")
    assert (step.args["source"], step.args["only_kubelet"]) == (peer, host == "w1")


def test_one_consent_covers_a_lost_control_plane_and_says_what_is_lost():
    _, refusals = planned(lost := with_backup(bare(*MASTERS), *SAVED), "node_rebuild")
    assert {(each.consent, "2026-01-02 03:04 UTC (" in in_one_line(each, lost)) for each in refusals} == {
        (RESTORE, True)
    }
    steps, refusals = planned(with_backup(bare(*MASTERS, "w1", allow=[RESTORE]), *SAVED), "node_rebuild")
    assert [(each.host, each.args["source"]) for each in steps] == [(name, BACKUP) for name in MASTERS]
    assert [each.consent for each in refusals] == ["node.rebuild=w1"]


def test_the_question_says_what_the_backup_lacks():
    saved = (replace(each, overrides={"pods": ("e9:2379",)}) for each in SAVED)
    _, refusals = planned(lost := with_backup(bare(*MASTERS), *saved), "node_rebuild")
    assert "lacks the pods and their etcd at e9:2379" in in_one_line(refusals[0], lost)


def test_the_consent_for_another_backup_allows_nothing():
    assert (
        planned(with_backup(bare(*MASTERS, allow=["backup.restore=20250101T000000Z"]), *SAVED), "node_rebuild")[0] == []
    )


def test_a_machine_that_does_not_answer_is_never_rebuilt():
    off = replace(HEALTHY, nodes=tuple(replace(n, is_bare=False) for n in bare("m1").nodes))
    assert planned(with_backup(off, *SAVED, allow=("node.rebuild=m1",)), "node_rebuild") == ([], [])


def test_an_interrupted_rebuild_is_repeated_and_nothing_else_touches_the_node():
    cluster = changed(HEALTHY, "m2", "host", unfinished=(Unfinished("/x", "run1", "rebuild"),), ip_forward=False)
    assert [
        (each.kind, each.host) for each in diagnosed(replace(cluster, allow=frozenset({"node.rebuild=m2"}))).steps
    ] == [("node_rebuild", "m2")]


def test_etcd_returns_to_the_backup_only_with_its_consent():
    _, (no,) = planned(without_data(), "etcd_quorum_restore")
    assert (no.consent, "kuberevive_backup_key" in in_one_line(no, without_data())) == ("etcd.start_empty", True)
    _, (no,) = planned(with_backup(without_data()), "etcd_quorum_restore")
    assert (no.consent, "2026-01-02 03:04 UTC (" in in_one_line(no, with_backup(without_data()))) == (RESTORE, True)
    (step,), _ = planned(with_backup(without_data(), allow=(RESTORE,)), "etcd_quorum_restore")
    assert (step.host, step.args["archived"]) == ("m1", True)


def test_a_second_restore_of_a_backup_begins_above_all_that_was_written_since_the_first():
    first = with_backup(without_data(), allow=(RESTORE,))
    second = replace(first, now=first.now + timedelta(hours=1))
    (earlier,), (later,) = (planned(each, "etcd_quorum_restore")[0] for each in (first, second))
    assert later.args["bump"] - earlier.args["bump"] == 3_600_000


@pytest.mark.parametrize(("revision", "first"), [(901, "/own.db"), (900, "/own.db"), (0, "/own.db"), (899, INDEX.name)])
def test_a_snapshot_on_a_node_comes_first_unless_it_is_older(revision, first):
    own = Snapshot("/own.db", 9, int(INDEX.made.timestamp()) + 5, revision)
    assert sources(with_backup(changed(without_data(), "m3", "etcd", snapshots=(own,))))[0].path == first


def test_a_surviving_member_comes_first_in_spite_of_the_consent():
    cluster = changed(changed(HEALTHY, "m1", "etcd", **NO_DATA), "m2", "etcd", **NO_DATA)
    cluster = with_backup(changed(cluster, "m3", "etcd", linearizable=False), revision=5, allow=(RESTORE,))
    steps, refusals = planned(cluster, "etcd_quorum_restore")
    assert (steps, [each.consent for each in refusals]) == ([], ["etcd.quorum_restore=m3"])


@pytest.mark.parametrize("is_same", [True, False])
def test_a_lost_key_comes_from_the_backup_unless_it_was_replaced_since(is_same):
    signs = AccountKey("signs", "/etc/kubernetes/pki/sa.key", "a" * 64)
    lost = (
        replace(signs, state="empty", public_sha256=""),
        AccountKey("takes", "/etc/kubernetes/pki/sa.pub", "a" * 64),
    )
    cluster = HEALTHY
    for name in MASTERS:
        cluster = changed(cluster, name, "pki", accounts=lost)
    saved = Machine("m1", entries=(entry(signs.path, key=signs.public_sha256 if is_same else "0" * 64),))
    steps, _ = planned(with_backup(cluster, saved), "keys_restore")
    assert [(each.host, each.args["files"][0]["host"]) for each in steps] == [("m1", BACKUP)] * is_same


def test_a_diagnosis_says_when_the_last_backup_was_made_and_stays_healthy():
    backed_up = changed(
        HEALTHY, "m2", "host", last_backup=LastBackup(int(HEALTHY.now.timestamp()) - 3 * 86400, "s3://b/p")
    )
    for cluster, words in ((HEALTHY, "Last backup: none is known."), (backed_up, "(3 days ago), in s3://b/p")):
        text = as_text(diagnosed(cluster), cluster, show="diagnosis")
        assert (words in text, "Verdict: healthy" in text) == (True, True)


def test_the_names_of_the_consents_are_checked():
    groups = {"masters": ["m1"], "workers": ["w1"], "etcd": ["e1"]}
    assert problems(groups, [RESTORE, "node.rebuild=w1", "node.rebuild=e1"], "2.19") == []
    assert len(problems(groups, ["backup.restore", "backup.restore=today", "node.rebuild=w9"], "2.19")) == 3
