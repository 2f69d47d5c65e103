"""A lost quorum is restored from the survivor that the operator names, and from nobody else."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from builders.diagnosed import diagnose
from builders.etcd_nodes import (
    BOTH_HELD,
    EMPTY,
    NOW,
    SILENT,
    codes,
    decide,
    facts,
    kinds,
    members,
    status,
)
from builders.etcd_nodes import cluster as unexamined

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.etcd.etcd_sources import sources
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import EtcdFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_snapshots import Snapshot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.placed import Placed, StoredSet
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.salvage import Salvage
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.fencing.running import (
    NodePod,
    PodVolume,
    Running,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.visits import order
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.choices import in_one_line
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.next_steps import next_steps
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import with_consents
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.preflight import problems
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Diagnosis, Node

ALONE: dict[str, Any] = {"linearizable": False, "ask_error": "etcdserver: request timed out"}
TORN: dict[str, Any] = {
    **SILENT,
    "db_used": -1,
    "log_tail": ('{"msg":"failed to open database","error":"file size too small"}',),
}
HELD_BACK: dict[str, Any] = {**TORN, **BOTH_HELD, "log_tail": (), "held_state": "unusable"}


def cluster(*each, **more):
    """The cluster after a run has read the databases of its members, and found them whole."""
    seen = unexamined(*each, **more)
    databases = (source for source in sources(seen) if source.kind == "database")
    whole = {(db.node.name, db.path): Salvage(revision=db.revision, is_of_kubernetes=True) for db in databases}
    return replace(seen, salvages=whole)


def test_a_database_that_was_never_examined_needs_the_consent_for_unchecked_data() -> None:
    _, steps, refusals = decide(unexamined(facts(1, **DAMAGED), allow=("etcd.quorum_restore=m1",)))
    assert "etcd_quorum_restore@m1" not in kinds(steps)
    assert "etcd.quorum_restore=m1 etcd.objects_unprotected" in [refusal.consent for refusal in refusals]


def test_the_survivor_that_is_named_becomes_the_only_member() -> None:
    _, steps, refusals = decide(
        cluster(facts(1, **ALONE), facts(2, **EMPTY), facts(3, **TORN), allow=("etcd.quorum_restore=m1",))
    )
    assert kinds(steps) == ["etcd_hold@m2", "etcd_hold@m3", "etcd_quorum_restore@m1"]
    restore = steps[-1]
    assert restore.consent == "etcd.quorum_restore=m1"
    assert {name: args["do"] for name, args in restore.args["others"].items()} == {"m2": "hold", "m3": "hold"}
    assert len(restore.args["other_urls"]) == 4
    assert {r.kind for r in refusals} == {"etcd_member_replace"}


def test_consent_to_another_source_than_the_judged_one_is_none() -> None:
    _, steps, refusals = decide(
        cluster(facts(1, **ALONE), facts(2, **EMPTY), facts(3, **EMPTY), allow=("etcd.quorum_restore=m2",))
    )
    assert kinds(steps) == ["etcd_hold@m2", "etcd_hold@m3"]
    assert "etcd.quorum_restore=m1" in [r.consent for r in refusals]


def test_one_that_nobody_could_look_at_may_have_more() -> None:
    gone = Node("m5", ("masters",), NOW, reachable=False, why="no route to host")
    each: list[EtcdFacts | Node] = [facts(1, **ALONE), *(facts(i, **EMPTY) for i in (2, 3, 4)), gone]
    _, steps, refusals = decide(cluster(*each, allow=("etcd.quorum_restore=m1",)))
    assert "etcd_quorum_restore" not in {s.kind for s in steps}
    refusal = next(r for r in refusals if r.kind == "etcd_quorum_restore")
    assert refusal.reason.startswith("m5 could not be inspected")
    assert refusal.consent == "host.gone=m5"


@pytest.mark.parametrize(("other", "source"), [(6100, "m2"), (5000, "m1")])
def test_of_two_survivors_the_one_with_the_highest_revision_is_the_source(other: int, source: str) -> None:
    each = [
        facts(1, **ALONE),
        facts(2, **{**ALONE, "status": status(2, other)}),
        *(facts(i, **EMPTY) for i in (3, 4, 5)),
    ]
    _, steps, _ = decide(cluster(*each, allow=("etcd.quorum_restore=m1", "etcd.quorum_restore=m2")))
    restore = next(s for s in steps if s.kind == "etcd_quorum_restore")
    assert restore.host == source
    survivor = "m2" if source == "m1" else "m1"
    assert survivor in restore.args["others"]


def test_of_two_survivors_a_silent_one_may_have_more() -> None:
    each = [facts(1, **ALONE), facts(2, **SILENT), *(facts(i, **EMPTY) for i in (3, 4, 5))]
    _, steps, refusals = decide(cluster(*each, allow=("etcd.quorum_restore=m1",)))
    assert "etcd_quorum_restore" not in {s.kind for s in steps}
    reason = next(r.reason for r in refusals if r.kind == "etcd_quorum_restore")
    assert reason.startswith("the etcd member of m2 does not answer, and may have newer data")


# Restarted without a quorum: it answers nothing, but has replayed its log into the database.
ELECTING: dict[str, Any] = {
    **SILENT,
    "listening": True,
    "ask_error": "curl: (28)",
    "log_tail": ('{"msg":"91fd80ab4bd2f6ef is starting a new election at term 2"}',),
}


@pytest.mark.parametrize(("other", "source"), [(6100, "m2"), (5900, "m1")])
def test_survivors_that_were_restarted_are_compared_by_their_databases(other: int, source: str) -> None:
    """After a power loss all of them are silent for as long as there is no quorum."""
    each = [
        facts(1, **ELECTING, db_revision=6000),
        facts(2, **ELECTING, db_revision=other),
        *(facts(i, **EMPTY) for i in (3, 4, 5)),
    ]
    findings, steps, refusals = decide(cluster(*each))
    assert "etcd_quorum_restore" not in {s.kind for s in steps}
    assert f"etcd.quorum_restore={source}" in [r.consent for r in refusals]
    evidence = next(f.evidence for f in findings if f.code == "etcd.quorum_lost")
    assert any(f"m2: usable (does not answer; revision {other} in its database" in line for line in evidence)
    _, steps, _ = decide(cluster(*each, allow=(f"etcd.quorum_restore={source}",)))
    restore = next(s for s in steps if s.kind == "etcd_quorum_restore")
    assert (restore.host, restore.args["source"]) == (source, "member")


@pytest.mark.parametrize("unsure", [{"log_tail": ()}, {"db_revision": 0}, {"listening": False}])
def test_a_silent_survivor_that_may_still_read_its_log_is_waited_for(unsure: dict[str, Any]) -> None:
    other = facts(2, **{**ELECTING, "db_revision": 5000, **unsure})
    each = [facts(1, **ELECTING, db_revision=6000), other, *(facts(i, **EMPTY) for i in (3, 4, 5))]
    _, _, refusals = decide(cluster(*each, allow=("etcd.quorum_restore=m1",)))
    reason = next(r.reason for r in refusals if r.kind == "etcd_quorum_restore")
    assert reason.startswith("the etcd member of m2 does not answer, and may have newer data")


def test_afterwards_the_others_are_replaced_without_another_consent() -> None:
    restored = replace(facts(1), members=facts(1).members[:1])
    findings, steps, refusals = decide(cluster(restored, facts(2, **HELD_BACK), facts(3, **{**HELD_BACK, **EMPTY})))
    assert [s for s in kinds(steps) if "replace" in s] == ["etcd_member_replace@m2", "etcd_member_replace@m3"]
    assert refusals == ()
    assert "etcd.quorum_lost@m1" not in codes(findings)


def test_also_a_young_cluster_goes_on_without_removed_members() -> None:
    young = replace(facts(1), members=members(1), status=status(1, 300))
    removed = {**HELD_BACK, "held_state": "removed"}
    _, steps, _ = decide(cluster(young, facts(2, **removed), facts(3, **removed)))
    assert [s for s in kinds(steps) if "replace" in s] == ["etcd_member_replace@m2", "etcd_member_replace@m3"]


def test_a_new_cluster_beside_lost_data_is_no_restored_one() -> None:
    new = replace(facts(1), members=facts(1).members[:1], status=status(1, 300))
    _, steps, _ = decide(cluster(new, facts(2, **HELD_BACK), facts(3, **HELD_BACK)))
    assert [s for s in kinds(steps) if "replace" in s] == []


@pytest.mark.parametrize("survivor", [ALONE, SILENT])
def test_the_prediction_goes_on_from_the_restored_quorum(survivor: dict[str, Any]) -> None:
    """One that was restarted without a quorum answers nothing."""
    lost = (facts(2, **HELD_BACK), facts(3, **HELD_BACK))
    before = cluster(facts(1, **survivor), *lost, allow=("etcd.quorum_restore=m1",))
    _, steps, _ = decide(before)
    (restore,) = steps
    after = predict(before, [restore])
    assert [
        o for o in diagnose(after, ("etcd",))[1] if "reaches a quorum" in o.why and o.state == "could_not_tell"
    ] == []
    _, then, _ = decide(after)
    assert kinds(then) == ["etcd_member_replace@m2", "etcd_member_replace@m3"]
    _, last, _ = decide(predict(after, then[:1]))
    assert kinds(last) == ["etcd_member_replace@m3"]


DAMAGED = {**SILENT, "log_tail": ('{"msg":"failed to read WAL, cannot be repaired","error":"walpb: crc mismatch"}',)}


def test_the_only_member_is_restored_from_its_database() -> None:
    _, steps, refusals = decide(cluster(facts(1, **DAMAGED)))
    assert kinds(steps) == ["etcd_hold@m1"]
    asked = {r.consent: r.reason for r in refusals}
    assert asked["etcd.quorum_restore=m1"].startswith("no etcd member starts with its data")
    before = cluster(facts(1, **DAMAGED), allow=("etcd.quorum_restore=m1",))
    _, steps, _ = decide(before)
    assert kinds(steps) == ["etcd_hold@m1", "etcd_quorum_restore@m1"]
    assert (steps[1].args["source"], steps[1].args["others"]) == ("database", {})
    assert codes(decide(predict(before, steps))[0]) == []


def test_the_next_step_for_the_only_member_is_the_consent() -> None:
    subject = cluster(facts(1, **DAMAGED))
    findings, _, refusals = decide(subject)
    first = next_steps(Diagnosis(findings, (), refusals, ()), subject)[0]
    assert first.command[-1] == "-e kuberevive_allow=etcd.quorum_restore=m1"


@pytest.mark.parametrize("lost", [EMPTY, {**DAMAGED, "db_used": -1}])
def test_without_a_readable_database_a_snapshot_is_needed(lost: dict[str, Any]) -> None:
    _, steps, refusals = decide(cluster(facts(1, **lost), allow=("etcd.quorum_restore=m1",)))
    assert "etcd_quorum_restore" not in {s.kind for s in steps}
    assert "no snapshot was found" in next(r.reason for r in refusals if r.kind == "etcd_quorum_restore")


def test_survivors_are_visited_before_lost_members() -> None:
    subject = cluster(facts(1, **EMPTY), facts(2, **ALONE), facts(3, **EMPTY))
    findings, outcomes = diagnose(subject, ("etcd",))
    steps, refusals = plan(subject, findings)
    assert order(Diagnosis(findings, steps, refusals, (), outcomes))["etcd"] == ["m2", "m1", "m3"]


@pytest.mark.parametrize(
    ("name", "problem"),
    [
        ("etcd.quorum_restore=m1", ""),
        ("etcd.quorum_restore", "write etcd.quorum_restore=HOST with a host of the group 'masters'"),
        ("etcd.quorum_restore=w1", "write etcd.quorum_restore=HOST with a host of the group 'masters'"),
        ("etcd.snapshot_restore=m1:/x.db", ""),
        ("etcd.snapshot_restore=m1", "write etcd.snapshot_restore=HOST:PATH with a host"),
        ("etcd.snapshot_restore=w1:/x.db", "write etcd.snapshot_restore=HOST:PATH with a host"),
        ("etcd.member_data_lost=m1", "unknown name"),
        ("backup.remove=20261220T031500Z-0a1b2c3d", ""),
        (
            "backup.remove=20261220T031500Z-0a1b2c3d/..",
            "write backup.remove=RUN with a run that playbooks/runs.yml lists",
        ),
        ("backup.remove", "write backup.remove=RUN"),
    ],
)
def test_the_consent_names_a_control_plane_node(name: str, problem: str) -> None:
    found = problems({"masters": ["m1"], "workers": ["w1"]}, [name], "2.19.1")
    assert (problem in found[0]) if problem else found == []


NIGHTLY = Snapshot("/var/backups/etcd/nightly.db", 4_096_032, 1_767_000_000)
OLDER = Snapshot("/root/etcd.db", 4_096_032, 1_766_000_000)


def test_where_all_data_is_lost_the_newest_snapshot_is_offered() -> None:
    lost = (facts(1, **EMPTY), facts(2, **EMPTY, snapshots=(OLDER,)), facts(3, **EMPTY, snapshots=(NIGHTLY, OLDER)))
    _, _, refusals = decide(cluster(*lost))
    reason = next(
        in_one_line(r, cluster(*lost)) for r in refusals if r.consent == f"etcd.snapshot_restore=m3:{NIGHTLY.path}"
    )
    assert "the snapshot /var/backups/etcd/nightly.db on m3: revision unknown, written 2025-12-29 09:20 UTC" in reason
    before = cluster(*lost, allow=(f"etcd.snapshot_restore=m3:{NIGHTLY.path}",))
    _, steps, _ = decide(before)
    restore = next(s for s in steps if s.kind == "etcd_quorum_restore")
    assert (restore.args["source"], restore.args["database"]) == ("snapshot", NIGHTLY.path)
    assert sorted(restore.args["others"]) == ["m1", "m2"]
    after = predict(before, [restore])
    assert "etcd.quorum_lost" not in " ".join(codes(decide(after)[0]))


def test_the_consent_to_an_empty_volume_covers_the_claims_that_were_shown() -> None:
    restore = f"etcd.snapshot_restore=m1:{NIGHTLY.path}"

    def decided(volume, *allow):
        lost = cluster(facts(1, **EMPTY, snapshots=(NIGHTLY,)))
        running = Running(pods=(NodePod("new", "shop/db-0", True, (PodVolume(volume, True, False),)),))
        nodes = tuple(replace(node, running=running if node.is_master else Running()) for node in lost.nodes)
        placed = {("m1", NIGHTLY.path): Placed(sets={"shop/db": StoredSet(1, ("data",))})}
        _, steps, refusals = decide(with_consents(replace(lost, nodes=nodes, placed=placed), allow))
        return next(item for item in (*steps, *refusals) if item.kind == "etcd_quorum_restore")

    asked = decided("pv-2")
    assert asked.consent == decided("pv-2", restore).consent == f"{restore} etcd.claims_emptied"
    assert asked.diff[0] == "the claim shop/data-db-0 gets a new, empty volume; its data is now on pv-2"
    assert decided("pv-2", *asked.bound_consent.split()).args["changes"] == list(asked.diff)
    assert decided("pv-3", *asked.bound_consent.split()).reason
    assert decided("pv-3", *asked.consent.split()).args


def test_consent_to_a_snapshot_is_none_to_the_next_older_one() -> None:
    """The newest one turned out to be damaged."""
    allow = (f"etcd.snapshot_restore=m1:{NIGHTLY.path}",)
    before, after = (facts(1, **EMPTY, snapshots=files) for files in ((NIGHTLY, OLDER), (OLDER,)))
    assert "etcd_quorum_restore@m1" in kinds(decide(cluster(before, allow=allow))[1])
    _, steps, refusals = decide(cluster(after, allow=allow))
    assert "etcd_quorum_restore@m1" not in kinds(steps)
    assert f"etcd.snapshot_restore=m1:{OLDER.path}" in [r.consent for r in refusals]


@pytest.mark.parametrize(("named", "source"), [(False, "database"), (True, "snapshot")])
def test_of_a_damaged_database_and_a_snapshot_the_operator_may_choose(named: bool, source: str) -> None:
    only = facts(1, **DAMAGED, snapshots=(NIGHTLY,), snapshot_named=named)
    consent = f"etcd.snapshot_restore=m1:{NIGHTLY.path}" if named else "etcd.quorum_restore=m1"
    _, steps, _ = decide(cluster(only, allow=(consent,)))
    assert next(s for s in steps if s.kind == "etcd_quorum_restore").args["source"] == source


def test_who_agreed_to_the_data_of_a_survivor_gets_no_old_snapshot() -> None:
    """Its log was found to be damaged only when the kubelet started it."""
    lost = (facts(2, **EMPTY), facts(3, **EMPTY))
    for first, restored in (
        (facts(1, **SILENT, snapshots=(NIGHTLY,)), ["member"]),
        (facts(1, **DAMAGED, snapshots=(NIGHTLY,)), ["database"]),
        (facts(1, **DAMAGED, db_damaged=True, snapshots=(NIGHTLY,)), []),
    ):
        _, steps, _ = decide(cluster(first, *lost, allow=("etcd.quorum_restore=m1",)))
        assert [s.args["source"] for s in steps if s.kind == "etcd_quorum_restore"] == restored


def test_of_files_the_one_with_the_highest_revision_is_offered() -> None:
    """m1's write-ahead log and database are damaged, m2's log is gone, m3 was put back from an old backup."""
    logless = {**SILENT, "wal_files": 0, "db_revision": 7000}
    newer, older = replace(NIGHTLY, revision=7200), replace(NIGHTLY, revision=6900)
    for torn, backup, source in (
        ({"db_revision": 7100}, older, "etcd.quorum_restore=m1"),
        ({"db_revision": 7100, "db_damaged": True}, older, "etcd.quorum_restore=m2"),
        ({"db_revision": 0}, newer, f"etcd.snapshot_restore=m3:{NIGHTLY.path}"),
    ):
        lost = (
            facts(1, **DAMAGED, **torn),
            facts(2, **logless),
            facts(3, **DAMAGED, db_revision=3000, snapshots=(backup,)),
        )
        findings, steps, refusals = decide(cluster(*lost))
        assert "etcd_quorum_restore" not in {s.kind for s in steps}
        assert source in [r.consent for r in refusals]
        evidence = next(f.evidence for f in findings if f.code == "etcd.quorum_lost")
        assert any(
            "m2: database /var/lib/etcd/member/snap/db: revision 7000, 0 objects, written" in line for line in evidence
        )
        _, steps, _ = decide(cluster(*lost, allow=(source,)))
        restore = next(s for s in steps if s.kind == "etcd_quorum_restore")
        assert f"={restore.host}" in source
        assert len(restore.args["others"]) == 2


def test_who_is_asked_sees_revision_age_and_loss_of_each_source() -> None:
    """The highest revision is known of a database that is damaged itself."""
    backup = replace(NIGHTLY, revision=6900)
    torn = facts(1, **DAMAGED, db_revision=7200, db_damaged=True, snapshots=(backup, OLDER))
    seen = cluster(torn, facts(2, **{**SILENT, "wal_files": 0, "db_revision": 7000}), facts(3, **EMPTY))
    findings, _, refusals = decide(seen)
    (proposed,) = (each for r in refusals if r.consent == "etcd.quorum_restore=m2" for each in r.choices)
    assert "log of m2: revision 7000" in proposed.does
    assert "all changes after revision 7000, up to revision 7200" in proposed.loses
    evidence = "\n".join(line for each in findings if each.code == "etcd.quorum_lost" for line in each.evidence)
    for told in (
        "m2: database /var/lib/etcd/member/snap/db: revision 7000, 0 objects, written ",
        "revision 6900, written 2025-12-29 09:20 UTC (4 days ago); it lacks all changes after that, "
        "up to revision 7200",
        "revision unknown, written 2025-12-17 19:33 UTC (15 days ago); it is unknown what it lacks",
    ):
        assert told in evidence
    alone = cluster(facts(1, **ALONE), facts(2, **EMPTY), facts(3, **EMPTY))
    assert "revision 6000, written" in in_one_line(decide(alone)[2][-1], alone)


def test_a_snapshot_that_the_operator_names_is_preferred_to_any_database() -> None:
    lost = (facts(1, **DAMAGED, db_revision=7000), facts(2, **EMPTY, snapshots=(OLDER,), snapshot_named=True))
    _, _, refusals = decide(cluster(*lost))
    assert f"etcd.snapshot_restore=m2:{OLDER.path}" in [r.consent for r in refusals]


def test_without_machines_that_will_not_come_back_the_survivor_goes_on() -> None:
    gone = [
        Node(f"m{i}", ("masters",), NOW, reachable=False, why="no route to host", login=f"10.77.0.1{i}") for i in (2, 3)
    ]
    survivor = facts(1, **ALONE, members=members())
    assert decide(cluster(survivor, *gone, allow=("etcd.quorum_restore=m1",)))[1] == ()
    before = cluster(survivor, *gone, allow=("host.gone=m2", "host.gone=m3", "etcd.quorum_restore=m1"))
    _, (restore,), _ = decide(before)
    assert (restore.host, restore.args["source"], restore.args["others"]) == ("m1", "member", {})
    after = predict(before, [restore])
    assert codes(decide(after)[0]) == [
        "host.unreachable@m2",
        "host.unreachable@m3",
    ]


def test_the_member_of_a_machine_that_will_not_come_back_is_removed() -> None:
    gone = Node("m3", ("masters",), NOW, reachable=False, why="no route to host")
    assert kinds(decide(cluster(facts(1), facts(2), gone))[1]) == []
    assert kinds(decide(cluster(facts(1), facts(2), gone, allow=("host.gone=m2",)))[1]) == []  # m2 is there
    _, (removed,), _ = decide(cluster(facts(1), facts(2), gone, allow=("host.gone=m3",)))
    assert (removed.kind, removed.args["ids"]) == ("etcd_stale_remove", ["3"])


def test_a_living_cluster_is_restored_where_the_operator_asks_for_it_once() -> None:
    named = {"snapshots": (NIGHTLY,), "snapshot_named": True}
    asked = {"kuberevive_etcd_restore": "yes"}
    healthy = cluster(facts(1), facts(2, **named), facts(3))
    assert decide(healthy)[0] == ()
    (finding,), steps, (refusal,) = decide(replace(healthy, settings=asked))
    assert (finding.id, finding.severity, steps) == ("etcd.restore_asked@m2", "info", ())
    assert refusal.consent == f"etcd.snapshot_restore=m2:{NIGHTLY.path}"
    assert "etcd is at revision 6000" in finding.evidence
    allowed = replace(healthy, settings=asked, allow=frozenset((refusal.consent,)))
    _, (restore,), _ = decide(allowed)
    assert (restore.args["source"], restore.args["has_quorum"], sorted(restore.args["others"])) == (
        "snapshot",
        True,
        ["m1", "m3"],
    )
    _, steps, _ = decide(allowed)
    assert order(Diagnosis((finding,), steps, (), (), ()))["etcd"] == ["m2", "m1", "m3"]  # the others are added again
    done = facts(2, **named, restored=f"run7 {NIGHTLY.size} {NIGHTLY.mtime} {NIGHTLY.path}")
    assert decide(replace(cluster(facts(1), done, facts(3)), settings=asked, allow=allowed.allow))[0] == ()
    nothing = replace(cluster(facts(1), facts(2), facts(3)), settings=asked, allow=allowed.allow)
    assert "Set kuberevive_etcd_snapshot" in in_one_line(decide(nothing)[2][0], nothing)


@pytest.mark.parametrize("replaced", [True, False])
def test_a_restore_that_was_killed_is_completed_or_taken_back(replaced: bool) -> None:
    """m2 and m3 had data and were stopped for the restore. m1's new data says whether the cluster continues there."""
    stopped = {**HELD_BACK, "held_state": "restoring", "held_line": "run7 etcd is to be restored from the data on m1"}
    first = facts(
        1,
        **(
            {"members": members(1), "restored": "run7 9 9 /x.db"}
            if replaced
            else {**ALONE, "restored": "run6 9 9 /x.db"}
        ),
    )
    _, steps, refusals = decide(cluster(first, facts(2, **stopped), facts(3, **stopped)))
    kind = "etcd_member_replace" if replaced else "etcd_release"
    assert [step for step in kinds(steps) if "hold" not in step] == [f"{kind}@m2", f"{kind}@m3"]
    assert refusals == ()


def test_a_backup_of_an_earlier_cluster_on_these_machines_is_the_last_choice() -> None:
    old = replace(OLDER, revision=5_000_000)
    only = facts(1, **DAMAGED, db_revision=20_000, snapshots=(old,))
    only = replace(only, data_mtime=OLDER.mtime + 10**6, log_mtime=OLDER.mtime + 10**6)
    assert "etcd.quorum_restore=m1" in [r.consent for r in decide(cluster(only))[2]]


def test_who_will_not_come_back_may_have_another_name_and_address_in_etcd() -> None:
    for names in (("m2.example.com", "m3.example.com"), ("192.0.2.12", "192.0.2.13")):
        gone = [Node(name, ("masters",), NOW, reachable=False, login="192.0.2.9") for name in names]
        allow = (*(f"host.gone={name}" for name in names), "etcd.quorum_restore=m1")
        assert kinds(decide(cluster(facts(1, **ALONE, members=members()), *gone, allow=allow))[1]) == [
            "etcd_quorum_restore@m1"
        ]
