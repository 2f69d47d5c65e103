"""etcd's members judged from facts: the healthy, the lost, the removed, the rogue, and what nobody could see."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from builders.diagnosed import diagnose
from builders.etcd_nodes import (
    API_HELD,
    EMPTY,
    ETCD_HELD,
    MANIFESTS,
    NOW,
    REMOVED,
    ROOT,
    SILENT,
    STARTED_IN_VAIN,
    cluster,
    codes,
    decide,
    facts,
    kinds,
    members,
    status,
    url,
)
from builders.parsed import parsed_controllers, parsed_etcd, parsed_host

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.etcd.etcd_sources import sources
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views import etcd_membership
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import NodeObject
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import Member
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_content import position
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.choices import in_one_line
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node


def test_healthy_members_give_no_finding_and_every_check_an_answer() -> None:
    findings, outcomes = diagnose(
        cluster(facts(1, hashes=tuple((n, "a") for n in "123")), facts(2), facts(3)), ("etcd",)
    )
    assert findings == ()
    assert {o.state for o in outcomes} <= {"ok", "not_applicable"}


@pytest.mark.parametrize("lost", [EMPTY, STARTED_IN_VAIN])
def test_a_joined_member_without_data_is_held_back_and_replaced_without_consent(lost: dict[str, Any]) -> None:
    findings, steps, refusals = decide(cluster(facts(1), facts(2, **lost), facts(3)))
    assert codes(findings) == ["etcd.member_data_lost@m2", "etcd.start_unsafe@m2"]
    assert findings[1].cause == "etcd.member_data_lost@m2"
    assert kinds(steps) == ["etcd_hold@m2", "etcd_member_replace@m2"]
    assert steps[1].args["peer"] in ("m1", "m3")
    assert refusals == ()


@pytest.mark.parametrize(("short", "peer"), [((), "m1"), (("m1",), "m3"), (("m1", "m3"), "m1")])
def test_the_data_comes_by_way_of_a_member_that_has_room_for_a_snapshot(short: tuple[str, ...], peer: str) -> None:
    subject = cluster(facts(1), facts(2, **EMPTY), facts(3))
    nodes = tuple(
        replace(n, host=parsed_host(0, disks=(replace(ROOT, free=ROOT.size // 20 if n.name in short else ROOT.free),)))
        for n in subject.nodes
    )
    _, steps, _ = decide(replace(subject, nodes=nodes))
    assert [s.args["peer"] for s in steps if s.kind == "etcd_member_replace"] == [peer]


def test_all_members_down_with_their_data_there_are_not_lost() -> None:
    findings, steps, refusals = decide(cluster(*(facts(i, **SILENT) for i in (1, 2, 3))))
    assert codes(findings) == [f"etcd.member_unreachable@m{i}" for i in (1, 2, 3)]
    assert (steps, refusals) == ((), ())


def test_a_lost_member_is_replaced_also_while_every_etcd_is_still_down() -> None:
    _, steps, refusals = decide(
        cluster(facts(1, **SILENT), facts(2, **EMPTY), facts(3, **{**SILENT, "db_used": 9_000_000}))
    )
    assert kinds(steps) == ["etcd_hold@m2", "etcd_member_replace@m2"]
    assert steps[1].args["peer"] == "m3"  # the one that holds the most
    assert refusals == ()


def test_t1_an_emptied_first_master_is_held_back_and_joins_again() -> None:
    findings, steps, _ = decide(cluster(facts(1, **EMPTY), facts(2), facts(3)))
    assert codes(findings) == ["etcd.data_dir_empty@m1", "etcd.start_unsafe@m1"]
    assert kinds(steps) == ["etcd_hold@m1", "etcd_member_replace@m1"]


def test_a_first_master_with_two_peer_urls_is_still_the_first() -> None:
    own = (url(1), "https://[fd00::11]:2380")
    emptied = facts(1, **EMPTY, peer_urls=own, initial_cluster=tuple(f"m1={each}" for each in own))
    findings, _, _ = decide(cluster(emptied, facts(2), facts(3)))
    assert codes(findings) == ["etcd.data_dir_empty@m1", "etcd.start_unsafe@m1"]


def test_a_running_empty_cluster_on_the_first_master_needs_consent() -> None:
    rogue = facts(1, members=members(1), status=status(1, revision=263))
    down = (facts(2, **SILENT), facts(3, **SILENT))
    findings, steps, refusals = decide(cluster(rogue, *down))
    assert "etcd.data_dir_empty@m1" in codes(findings)
    assert "etcd.member_removed@m2" not in codes(findings)  # the rogue's list proves nothing about the others
    assert kinds(steps) == ["etcd_hold@m1"]
    assert [(r.kind, r.consent) for r in refusals] == [("etcd_member_replace", "etcd.data_dir_empty")]
    _, steps, refusals = decide(cluster(rogue, *down, allow=("etcd.data_dir_empty",)))
    assert kinds(steps) == ["etcd_hold@m1", "etcd_member_replace@m1"]
    assert refusals == ()


def test_one_that_answers_alone_with_much_data_is_for_a_person_to_judge() -> None:
    alone = facts(1, members=members(1), status=status(1, revision=50_000))
    findings, steps, _ = decide(cluster(alone, facts(2, **SILENT), facts(3, **SILENT)))
    assert not [c for c in codes(findings) if "removed" in c or ("lost@" in c and "quorum" not in c)]
    assert steps == ()


def test_a_removed_member_is_known_by_its_log_or_by_a_list_with_a_quorum() -> None:
    by_log = facts(2, **{**SILENT, "log_tail": (REMOVED,)})
    findings, steps, _ = decide(cluster(facts(1), by_log, facts(3)))
    assert codes(findings) == ["etcd.member_removed@m2", "etcd.start_unsafe@m2"]
    assert kinds(steps) == ["etcd_hold@m2", "etcd_member_replace@m2"]
    two = tuple(m for m in members() if m.name != "m2")
    findings, _, _ = decide(cluster(facts(1, members=two), facts(2, **SILENT), facts(3, members=two)))
    assert "etcd.member_removed@m2" in codes(findings)


def test_a_log_older_than_the_data_says_nothing() -> None:
    old = facts(2, **{**SILENT, "log_tail": (REMOVED,), "log_mtime": 1000, "data_mtime": 5000})
    assert (
        etcd_membership.condition(cluster(facts(1), old, facts(3)).nodes[1], cluster(facts(1), old, facts(3))).state
        == "good"
    )


@pytest.mark.parametrize(
    "line",
    [
        "panic: assertion failed: Page expected to be: 3609, but self identifies as 0",
        "panic: tocommit(71) is out of range [lastIndex(68)]. Was the raft log corrupted, truncated, or lost?",
        '{"level":"fatal","msg":"discovery failed","error":"walpb: crc mismatch"}',
        '{"level":"fatal","msg":"discovery failed","error":"proto: illegal wireType 6"}',
        '{"level":"fatal","msg":"failed to unmarshal mvccpb.KeyValue","error":"proto: illegal wireType 7"}',
        "2026-12-31 15:08:11.102387 C | etcdmain: proto: Record: wiretype end group for non-group",
        "2026-12-31 15:08:11.102387 C | etcdmain: wal: crc mismatch",
        "2026-12-31 15:08:11.102387 C | mvcc: cannot unmarshal event: unexpected EOF",
        "panic: failed to Unmarshal lease proto item; lease ID=0000000000004142",
    ],
)
def test_data_that_is_there_and_unusable_is_replaced_only_with_consent(line: str) -> None:
    broken = facts(3, **{**SILENT, "log_tail": (line,)})
    findings, steps, refusals = decide(cluster(facts(1), facts(2), broken))
    assert codes(findings) == ["etcd.member_data_lost@m3", "etcd.start_unsafe@m3"]
    assert line in findings[0].evidence
    assert kinds(steps) == ["etcd_hold@m3"]
    assert ("etcd_member_replace", "etcd.member_data_lost") in [(r.kind, r.consent) for r in refusals]
    _, steps, _ = decide(cluster(facts(1), facts(2), broken, allow=("etcd.member_data_lost",)))
    assert kinds(steps) == ["etcd_hold@m3", "etcd_member_replace@m3"]


@pytest.mark.parametrize(
    ("line", "is_of_database"),
    [("panic: invalid page type: 7: 10", True), ("panic: cannot use none as id", False)],
)
def test_a_panic_about_the_log_does_not_condemn_the_database(line: str, is_of_database: bool) -> None:
    seen = cluster(facts(1, **{**SILENT, "log_tail": (line,)}))
    found = etcd_membership.condition(seen.nodes[0], seen)
    assert (found.state, found.is_database_damaged) == ("unusable", is_of_database)


@pytest.mark.parametrize(
    ("index", "others", "code"),
    [
        (900, (), "etcd.member_data_lost@m1"),
        (305, (), "etcd.member_unreachable@m1"),
        (0, (), "etcd.member_unreachable@m1"),
        (900, (2, 3), "etcd.member_unreachable@m1"),
    ],
)
def test_a_wal_that_ends_before_the_database_is_lost_data_unless_it_can_catch_up(index, others, code):
    waiting = facts(1, **{**SILENT, "listening": True}, wal_end=position("3 300 300"), db_index=index)
    findings, _, _ = decide(cluster(waiting, *map(facts, others)))
    assert [each.id for each in findings if not each.cause] == [code]


SHORT_WAL = {**SILENT, "listening": True, "wal_end": position("99 2358 2359"), "db_index": 2603}


@pytest.mark.parametrize(
    ("others", "source"),
    [
        ((EMPTY, EMPTY), "database"),
        ((SHORT_WAL, EMPTY), "database"),
        ((SHORT_WAL, SHORT_WAL), "database"),
        ((SILENT, EMPTY, EMPTY, EMPTY), "database"),  # the whole member cannot be elected
        ((SILENT, EMPTY), "member"),
        ((SILENT, SHORT_WAL), "member"),
        (({**SILENT, "data_unreadable": "timed out"}, EMPTY), "member"),
        (({**EMPTY, "dangling": "/var/lib/etcd"}, EMPTY), "member"),  # its disk may come back
    ],
)
def test_a_short_wal_that_no_leader_can_complete_is_no_source_of_a_restore(others, source):
    """Restored from such a log, etcd 3.4 ignored all writes until the log had reached the database."""
    known = cluster(*(facts(number, **each) for number, each in enumerate((SHORT_WAL, *others), 1)))
    assert [each.kind for each in sources(known) if each.node.name == "m1"] == [source]


def unrepaired(error: str) -> dict[str, Any]:
    line = (
        '{"level":"fatal","caller":"etcdserver/bootstrap.go:631","msg":"failed to read WAL, '
        'cannot be repaired","error":"%s"}'
    )
    return {**SILENT, "log_tail": (line % error,)}


def test_a_full_disk_that_keeps_etcd_from_mending_its_wal_is_no_lost_data() -> None:
    """Seen on 1.36 (etcd 3.6.16): the repair of a torn WAL needs room for a copy."""
    full = facts(2, **unrepaired("no space left on device"))
    findings, steps, refusals = decide(cluster(facts(1), full, facts(3)))
    assert codes(findings) == ["etcd.member_unreachable@m2"]
    assert (steps, refusals) == ((), ())


def test_a_disk_that_cannot_be_read_is_could_not_tell() -> None:
    findings, outcomes = diagnose(
        cluster(facts(1), facts(2, **unrepaired("read 0.wal: input/output error")), facts(3)), ("etcd",)
    )
    assert findings == ()
    assert [o.state for o in outcomes if o.code == "etcd.member_data_lost" and o.host == "m2"] == ["could_not_tell"]


def test_an_empty_log_that_raft_refuses_is_no_data() -> None:
    line = "panic: tocommit(6349) is out of range [lastIndex(1)]. Was the raft log corrupted, truncated, or lost?"
    fresh = facts(1, **{**SILENT, "log_tail": (line,), "db_used": 20480})
    findings, steps, refusals = decide(cluster(fresh, facts(2), facts(3)))
    assert codes(findings)[0] == "etcd.data_dir_empty@m1"
    assert kinds(steps) == ["etcd_hold@m1", "etcd_member_replace@m1"]
    assert refusals == ()


def test_quorum_lost_is_refused_and_no_lost_member_may_start() -> None:
    survivor = facts(1, linearizable=False, ask_error="etcdserver: request timed out")
    findings, steps, refusals = decide(seen := cluster(survivor, facts(2, **EMPTY), facts(3, **EMPTY)))
    assert {"etcd.quorum_lost@m1", "etcd.member_data_lost@m2", "etcd.member_data_lost@m3"} <= set(codes(findings))
    assert codes(findings).count("etcd.quorum_lost@m1") == 1
    # Joined members too: whoever is empty is filled by the survivor, and makes a quorum with it.
    assert kinds(steps) == ["etcd_hold@m2", "etcd_hold@m3"]
    restore = next(r for r in refusals if r.kind == "etcd_quorum_restore")
    assert "revision 6000" in in_one_line(restore, seen)
    assert restore.consent == "etcd.quorum_restore=m1"
    assert {r.kind for r in refusals} == {"etcd_member_replace", "etcd_quorum_restore"}


@pytest.mark.parametrize(
    ("size", "lost", "replaced"),
    [
        (3, (2, 3), False),
        (3, (1, 2), False),
        (3, (1, 2, 3), False),
        (5, (1, 2, 3), False),
        (5, (2, 4), True),
        (5, (5,), True),
    ],
)
@pytest.mark.parametrize("basis", [EMPTY, STARTED_IN_VAIN, {**SILENT, "log_tail": (REMOVED,)}])
def test_every_lost_member_is_held_and_only_a_majority_replaces_it(
    size: int, lost: tuple[int, ...], replaced: bool, basis: dict[str, Any]
) -> None:
    """All of them down, as after a power cut: nobody knows a member list."""
    each = [facts(i, **(basis if i in lost else SILENT)) for i in range(1, size + 1)]
    findings, steps, _ = decide(cluster(*each))
    wanted = [f"etcd_hold@m{i}" for i in lost]
    assert kinds(steps) == (wanted + [f"etcd_member_replace@m{i}" for i in lost] if replaced else wanted)
    assert ("etcd.quorum_lost" in {f.code for f in findings}) is not replaced


def test_one_lost_and_one_unreachable_of_three_is_refused() -> None:
    gone = Node("m3", ("masters",), NOW, reachable=False, why="no route to host")
    findings, steps, refusals = decide(seen := cluster(facts(1, linearizable=False), facts(2, **EMPTY), gone))
    assert "etcd.quorum_lost@m1" in codes(findings)
    assert kinds(steps) == ["etcd_hold@m2"]
    assert any("no quorum" in r.reason for r in refusals)
    restore = next(in_one_line(r, seen) for r in refusals if r.kind == "etcd_quorum_restore")
    assert restore.startswith("m3 could not be inspected and may still have its data")
    assert "A: Make m3 reachable, then run again. B: Continue without m3" in restore


def test_a_master_that_was_inspected_is_not_called_unreachable() -> None:
    """Seed 41 of tests/chaos: it was reset, and could not join without a quorum."""
    _, _, refusals = decide(cluster(facts(1, linearizable=False), facts(2, **EMPTY), parsed_etcd(present=False)))
    restore = next(r for r in refusals if r.kind == "etcd_quorum_restore")
    assert "m3 has usable etcd data (there is no etcd manifest or unit on this node" in restore.reason
    assert restore.reason.endswith("shut it down and allow host.gone=m3")
    assert restore.consent == ""


def test_after_a_power_cut_a_quorum_is_not_lost_while_a_master_that_may_have_its_data_is_off() -> None:
    """Told that only one of three can come back, somebody restores a snapshot."""
    gone = Node("m3", ("masters",), NOW, reachable=False, why="no route to host")
    findings, outcomes = diagnose(cluster(facts(1, **SILENT), facts(2, **EMPTY), gone), ("etcd",))
    assert "etcd.quorum_lost" not in {f.code for f in findings}
    assert [o.why for o in outcomes if o.code == "etcd.quorum_lost" and o.vital] == [
        "1 of 3 etcd members are known to be usable; unknown: m3"
    ]


def test_all_unreachable_is_could_not_tell_and_never_lost() -> None:
    gone = [Node(f"m{i}", ("masters",), NOW, reachable=False, why="down") for i in (1, 2, 3)]
    findings, _ = diagnose(cluster(*gone), ("etcd",))
    assert [f.code for f in findings] == ["host.unreachable"] * 3


def test_an_unreadable_data_directory_is_could_not_tell() -> None:
    hung = facts(2, **{**EMPTY, "data_unreadable": "no answer from the file system within 3 s"})
    findings, outcomes = diagnose(cluster(facts(1), hung, facts(3)), ("etcd",))
    assert findings == ()
    assert any(o.host == "m2" and o.code == "etcd.member_data_lost" and o.state == "could_not_tell" for o in outcomes)


def test_one_master_alone_has_nothing_to_take_its_data_from() -> None:
    findings, steps, refusals = decide(cluster(facts(1, **EMPTY)))
    assert "etcd.data_dir_empty@m1" in codes(findings)
    assert kinds(steps) == ["etcd_hold@m1"]
    assert any("snapshot" in r.reason for r in refusals if r.kind == "etcd_quorum_restore")


def test_what_an_earlier_run_left_is_continued() -> None:
    held: dict[str, Any] = {**ETCD_HELD, **API_HELD}
    findings, steps, _ = decide(cluster(facts(1), facts(2, **EMPTY, **held), facts(3)))
    assert codes(findings) == ["etcd.member_data_lost@m2", "etcd.replacement_unfinished@m2"]
    assert kinds(steps) == ["etcd_member_replace@m2"]
    assert steps[0].args["manifest"] == f"{MANIFESTS}/etcd.yaml"
    # Its disk was mounted meanwhile: the data is good, so the manifests simply go back.
    _, steps, _ = decide(cluster(facts(1), facts(2, **SILENT, **held), facts(3)))
    assert kinds(steps) == ["etcd_release@m2"]
    # A learner that was started and not promoted yet.
    learner = replace(members()[1], learner=True)
    listed = (members()[0], learner, members()[2])
    begun = facts(2, **API_HELD, readd="2", members=listed, linearizable=False)
    findings, steps, _ = decide(cluster(facts(1, members=listed), begun, facts(3, members=listed)))
    assert "etcd.replacement_unfinished@m2" in codes(findings)
    assert kinds(steps) == ["etcd_member_replace@m2"]
    # The same where its API server uses all members, and so was never held.
    free = replace(begun, apiserver_held="", apiserver_manifest=f"{MANIFESTS}/kube-apiserver.yaml")
    findings, steps, _ = decide(cluster(facts(1, members=listed), free, facts(3, members=listed)))
    assert "etcd.replacement_unfinished@m2" in codes(findings)
    assert kinds(steps) == ["etcd_member_replace@m2"]


def test_beside_a_cluster_of_one_no_member_is_released() -> None:
    """A restore from a snapshot was cut off before it could note that the others are not of it any more."""
    alone = facts(1, members=members()[:1], status=status(1, revision=10**9))
    _, steps, refusals = decide(cluster(alone, facts(2, **SILENT, **ETCD_HELD), facts(3, **SILENT, **ETCD_HELD)))
    assert "etcd_release" not in {s.kind for s in steps}
    assert any("answers as a cluster with one member" in r.reason for r in refusals)


def test_no_member_is_released_while_the_script_of_a_killed_run_may_be_restoring_etcd() -> None:
    held = cluster(*(facts(number, **SILENT, **ETCD_HELD) for number in (1, 2, 3)))
    assert "etcd_release@m1" in kinds(decide(held)[1])
    busy = replace(held.nodes[2], host=parsed_host(0, is_being_repaired=True))
    _, steps, refusals = decide(replace(held, nodes=(*held.nodes[:2], busy)))
    assert steps == ()
    assert {r.host for r in refusals if "is still running on m3" in r.reason} == {"m1", "m2"}
    assert [r.reason for r in refusals if r.host == "m3" and "df did not answer" not in r.reason] == []


def test_a_stuck_learner_gets_its_vote() -> None:
    listed = (members()[0], replace(members()[1], learner=True), members()[2])
    each = [facts(i, members=listed) for i in (1, 2, 3)]
    each[1] = replace(each[1], linearizable=False, status=status(2, learner=True))
    findings, steps, _ = decide(cluster(*each))
    assert "etcd.learner_stuck@m2" in codes(findings)
    assert kinds(steps) == ["etcd_learner_promote@m2"]


def test_an_entry_nobody_stands_behind_is_removed_only_with_consent() -> None:
    listed = (*members(), Member("9", "old", ("https://10.77.0.99:2380",), ("https://10.77.0.99:2379",)))
    each = [facts(i, members=listed) for i in (1, 2, 3)]
    findings, steps, refusals = decide(cluster(*each))
    assert codes(findings) == ["etcd.member_stale_entry@m1"]
    assert (findings[0].severity, steps) == ("warning", ())
    assert refusals[0].consent == "etcd.member_stale_entry"
    _, steps, _ = decide(cluster(*each, allow=("etcd.member_stale_entry",)))
    assert steps[0].args["ids"] == ["9"]


def test_the_finding_and_the_plan_name_an_entry_as_etcdctl_does() -> None:
    listed = (*members(), Member(str(0x8E9E05C52164694D), "", ("https://10.77.0.99:2380",)))
    masters = [facts(i, members=listed) for i in (1, 2, 3)]
    findings, steps, _ = decide(cluster(*masters, allow=("etcd.member_stale_entry",)))
    assert findings[0].evidence[0].startswith("member 8e9e05c52164694d,")
    assert steps[0].title == "remove 8e9e05c52164694d from the etcd member list"


def test_no_entry_is_called_stale_while_a_master_was_not_seen() -> None:
    listed = (*members(), Member("9", "old", ("https://10.77.0.99:2380",)))
    gone = Node("m3", ("masters",), NOW, reachable=False, why="down")
    findings, _, _ = decide(cluster(facts(1, members=listed), facts(2, members=listed), gone))
    assert "etcd.member_stale_entry@m1" not in codes(findings)


def test_a_member_on_another_node_of_the_cluster_is_no_leftover() -> None:
    """Kubespray's own example has two masters, and a third member on a worker that may be off or outside --limit."""
    worker = Node("w1", ("workers",), NOW, etcd=facts(3))
    off = Node("w1", ("workers",), NOW, reachable=False, why="down")
    lives, silent = (NodeObject("w1", ready, addresses=("10.77.0.13",)) for ready in ("True", "Unknown"))
    for more, there, reported in (
        ((worker,), (), False),
        ((off,), (), False),
        ((), (lives,), False),
        ((), (silent,), True),
    ):
        subject = cluster(facts(1), facts(2), *more, allow=("etcd.member_stale_entry",))
        api = parsed_controllers(api_answers=True, nodes=there, workloads=())
        subject = replace(
            subject, nodes=tuple(replace(n, controllers=api) if n.is_master else n for n in subject.nodes)
        )
        findings, _ = diagnose(subject, ("etcd",))
        steps, refusals = plan(subject, findings)
        assert ("etcd.member_stale_entry@m1" in codes(findings), steps) == (reported, ())
        assert ["Node w1 has this address" in r.reason for r in refusals] == [True] * reported


def test_a_member_on_a_worker_outside_the_limit_is_not_removed() -> None:
    """While no API server told its address it was taken for a leftover, consent given, and the third voter was gone."""
    given = cluster(facts(1), facts(2), allow=("etcd.member_stale_entry",))
    assert kinds(plan(given, diagnose(given, ("etcd",))[0])[0]) == ["etcd_stale_remove@m1"]
    given = replace(given, unseen=(Node("w1", ("workers",)),))
    findings, _ = diagnose(given, ("etcd",))
    assert (codes(findings), plan(given, findings)[0]) == ([], ())


def test_different_clusters_are_reported_once() -> None:
    other = facts(3, status=replace(status(3), cluster_id="88"))
    findings, _, _ = decide(cluster(facts(1), facts(2), other))
    assert codes(findings) == ["etcd.members_disagree@m1"]


def test_who_speaks_for_the_cluster() -> None:
    other = facts(3, status=replace(status(3), cluster_id="88"))
    seen = cluster(facts(1), facts(2, **SILENT), other)
    assert [etcd_membership.not_of_cluster(node, seen) for node in seen.masters] == [
        "",
        "its etcd member does not reach a quorum",
        "its etcd member belongs to another cluster than that of m1",
    ]
    down = cluster(*(facts(i, **SILENT) for i in (1, 2, 3)))
    assert etcd_membership.not_of_cluster(down.masters[0], down) == "no etcd member reaches a quorum"


@pytest.mark.parametrize(
    "broken", [FileFact(f"{MANIFESTS}/etcd.yaml", "empty"), FileFact(f"{MANIFESTS}/etcd.yaml", "ok", 9)]
)
def test_a_manifest_that_cannot_be_read_is_named_and_the_member_is_not_called_lost(broken: FileFact) -> None:
    bad = parsed_etcd(manifest=broken, **EMPTY)
    findings, steps, _ = decide(cluster(facts(1), bad, facts(3)))
    assert codes(findings) == ["etcd.manifest_broken@m2"]
    assert steps == ()


def test_effects_leave_nothing_more_to_do() -> None:
    registry.load()
    before = cluster(facts(1), facts(2, **EMPTY), facts(3))
    _, steps, _ = decide(before)
    findings, steps, refusals = decide(predict(before, steps))
    assert (findings, steps, refusals) == ((), (), ())
