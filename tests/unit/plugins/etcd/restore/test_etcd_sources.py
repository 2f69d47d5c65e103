"""Which data etcd is restored from: never an older source than there is, and none that a restore left behind."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace
from typing import Any
from unittest.mock import patch

import pytest
from builders.etcd_nodes import EMPTY, ETCD_HELD, SILENT, cluster, decide, facts, members, status

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.etcd import etcd_sources
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.etcd.etcd_sources import sources, to_examine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views.etcd_membership import condition
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_content import position
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_snapshots import Snapshot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.salvage import Salvage
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.choices import in_one_line

TORN: dict[str, Any] = {
    **SILENT,
    "db_used": -1,
    "log_tail": ('{"msg":"failed to open database","error":"file size too small"}',),
}
ALONE: dict[str, Any] = {"linearizable": False, "ask_error": "etcdserver: request timed out"}
HELD_BACK: dict[str, Any] = {
    **SILENT,
    **ETCD_HELD,
}


def test_what_a_restore_left_behind_is_no_source() -> None:
    """m1 was restored from an older snapshot, and is down before the others were added again."""
    restored = facts(1, **SILENT, restored="20260101T000000Z-1 9 9 /x.db", db_revision=5000)
    left = {**HELD_BACK, "db_revision": 9000, "db_used": 4_000_000, "data_mtime": 1_767_000_000}
    for state in ("removed", "unusable"):
        found = sources(cluster(restored, *(facts(i, **{**left, "held_state": state}) for i in (2, 3))))
        assert [str(each.node.name) for each in found] == ["m1"]
    torn_since = facts(2, **{**left, "data_mtime": 1_767_300_000})
    assert [each.node.name for each in sources(cluster(restored, torn_since))] == ["m2", "m1"]


@pytest.mark.parametrize(
    "first",
    [
        {"db_revision": 5000, "data_mtime": 1_760_000_000},  # it was switched off for months
        {"db_revision": 5000, "log_tail": ("panic: tocommit(9000) is out of range [lastIndex(5000)].",)},
    ],
)
def test_last_nights_snapshot_is_better_than_a_member_of_long_ago(first: dict[str, Any]) -> None:
    night = Snapshot("/backup/night.db", 10**7, 1_767_300_000, 900_000)
    now = {"data_mtime": 1_767_320_000, "log_mtime": 1_767_320_000}
    seen = cluster(facts(1, **{**SILENT, **now, **first}), facts(2, **EMPTY, snapshots=(night,)), facts(3, **EMPTY))
    assert next((each.node.name, each.kind) for each in sources(seen)) == ("m2", "snapshot")


def test_a_database_that_etcd_could_not_read_is_the_last_choice() -> None:
    words = '{"level":"panic","msg":"assertion failed: Page expected to be: 3609, but self identifies as 0"}'
    torn = facts(1, **{**SILENT, "log_tail": ('{"msg":"failed to read WAL, cannot be repaired"}',)}, db_revision=6000)
    damaged = facts(2, **{**SILENT, "log_tail": (words,)}, db_revision=6001)
    assert [each.node.name for each in sources(cluster(torn, damaged, facts(3, **EMPTY)))] == ["m1", "m2"]


def test_a_snapshot_beside_later_data_that_cannot_be_read_does_not_say_that_nothing_is_newer() -> None:
    torn = facts(1, **TORN, db_revision=0)
    old = Snapshot("/backup/old.db", 10**7, 100, 4000)
    (source,) = sources(cluster(replace(torn, data_mtime=200_000, log_mtime=200_000, snapshots=(old,))))
    assert source.lacks.startswith("the data of m1, which cannot be read, was written later")


@pytest.mark.parametrize(
    ("revision", "used", "first"), [(1638, 2_932_736, "m1"), (1637, 2_940_928, "m2"), (1638, 200_000, "m2")]
)
def test_the_consent_chooses_among_equal_members_only(revision: int, used: int, first: str) -> None:
    named = facts(1, **SILENT, db_revision=revision, db_used=used)
    seen = cluster(named, facts(2, **SILENT, db_revision=1638, db_used=2_940_928), facts(3, **EMPTY))
    assert sources(seen)[0].node.name == "m2"
    assert sources(replace(seen, allow=frozenset({"etcd.quorum_restore=m1"})))[0].node.name == first


def test_a_survivor_is_better_than_any_snapshot() -> None:
    each = (
        facts(1, **ALONE),
        facts(2, **EMPTY, snapshots=(Snapshot("/var/backups/etcd/nightly.db", 4_096_032, 1_767_000_000),)),
        facts(3, **EMPTY),
    )
    _, steps, _ = decide(cluster(*each, allow=("etcd.quorum_restore=m1", "etcd.quorum_restore=m2")))
    assert next(s for s in steps if s.kind == "etcd_quorum_restore").args["source"] == "member"


@pytest.mark.parametrize(("masters", "survivors", "revision"), [(2, (1,), 700), (3, (1,), 700), (5, (2, 5), 1700)])
def test_check_mode_predicts_that_all_others_are_replaced(
    masters: int, survivors: tuple[int, ...], revision: int
) -> None:
    """This also holds with a second survivor, and in a young cluster whose only member may seem to have no data."""
    known = members(masters)
    each = [
        facts(i, **ALONE, status=status(i, revision), members=known) if i in survivors else facts(i, **TORN)
        for i in range(1, masters + 1)
    ]
    source = f"m{survivors[0]}"
    now = cluster(*each, allow=(f"etcd.quorum_restore={source}",))
    predicted: set[str] = set()
    for _ in range(3):
        _, steps, _ = decide(now)
        predicted |= {step.id for step in steps}
        now = predict(now, steps)
    others = {f"etcd_member_replace@m{i}" for i in range(1, masters + 1)} - {f"etcd_member_replace@{source}"}
    assert {f"etcd_quorum_restore@{source}", *others} <= predicted


def test_a_panic_of_raft_says_nothing_of_the_database() -> None:
    """Go prints the line again behind etcd's own."""
    panic = "panic: state.commit 20707 is out of range [10001, 11535]"
    lost = {**SILENT, "log_tail": (panic,), "db_revision": 900_000, "data_mtime": 1000, "log_mtime": 1000}
    old = Snapshot("/backup/old.db", 10**7, 900, 1000)
    seen = cluster(facts(1, **lost, snapshots=(old,)), facts(2, **lost), facts(3, **lost))
    assert [each.kind for each in sources(seen)] == ["database", "database", "database", "snapshot"]


def test_what_etcd_says_while_it_cannot_copy_or_compare_condemns_no_data() -> None:
    copy = '{"level":"warn","msg":"failed to create backup file","error":"open 0.wal.broken: no space left on device"}'
    full = (copy, '{"level":"fatal","msg":"failed to repair WAL","error":"unexpected EOF"}')
    assert condition((seen := cluster(facts(1, **SILENT, log_tail=full))).masters[0], seen).state == "good"
    differs = ('{"level":"fatal","msg":"checkInitialHashKV failed","error":"found data inconsistency with peers"}',)
    seen = cluster(facts(1, **SILENT, log_tail=differs), facts(2, **SILENT, log_tail=differs), facts(3, **ALONE))
    assert [condition(node, seen).state for node in seen.masters] == ["unknown", "unknown", "good"]
    assert "etcd_hold" not in {step.kind for step in decide(seen)[1]}


_NOT_REPAIRED = "C | etcdserver: WAL error (unexpected EOF) cannot be repaired"


@pytest.mark.parametrize(
    ("lines", "state"),
    [
        (["C | etcdserver: read wal error (wal: snapshot not found) and cannot be repaired"], "unusable"),
        (["C | etcdserver: read wal error (read 0.wal: input/output error) and cannot be repaired"], "unknown"),
        (["C | etcdserver: read wal error (no space left on device) and cannot be repaired"], "good"),
        (["C | mvcc/backend: cannot open database at /var/lib/etcd/member/snap/db (checksum error)"], "unusable"),
        (["C | etcdserver: recovering backend from snapshot error: snap: snapshot file doesn't exist"], "unusable"),
        ([_NOT_REPAIRED], "unusable"),
        (["E | wal: could not repair 0.wal, failed to copy file", _NOT_REPAIRED], "good"),
        (["E | wal: could not repair 0.wal, failed to create backup file", _NOT_REPAIRED], "good"),
    ],
)
def test_etcd_3_4_has_other_words_for_the_same_damage(lines: list[str], state: str) -> None:
    seen = cluster(facts(1, **SILENT, log_tail=tuple(f"2026-12-27 19:15:30.861271 {line}" for line in lines)))
    assert condition(seen.masters[0], seen).state == state


def test_the_operator_decides_about_a_member_that_differs_from_its_peer() -> None:
    """Without that, nothing said why it was down, and no way led to a quorum."""
    differs = ('{"level":"fatal","msg":"discovery failed","error":"46 found data inconsistency with peers"}',)
    seen = cluster(facts(1, **TORN), facts(2, **ALONE), facts(3, **SILENT, log_tail=differs))
    findings, _, refusals = decide(seen)
    assert {f.id for f in findings if not f.cause} == {"etcd.member_data_lost@m1", "etcd.data_inconsistent@m3"}
    assert {r.consent for r in refusals} - {""} == {"etcd.data_inconsistent=m3"}
    _, _, refusals = decide(replace(seen, allow=frozenset({"etcd.data_inconsistent=m3"})))
    assert {r.consent for r in refusals} - {""} == {"etcd.quorum_restore=m2"}


@pytest.mark.parametrize(
    ("commit", "lacks"), [(700, "1 entry at the end of its log"), (730, "30 more than this member")]
)
def test_the_log_of_a_member_without_a_database_shows_what_the_survivor_lacks(commit: int, lacks: str) -> None:
    survivor = facts(1, **SILENT, db_revision=600, wal_end=position("3 700 701"))
    torn = facts(2, **TORN, wal_end=position(f"3 {commit} {commit}"))
    (source,) = sources(cluster(survivor, torn, facts(3, **EMPTY)))
    assert "revision 600 (WAL: term 3, commit index 700, last index 701)" in str(source)
    assert lacks in source.lacks


@pytest.mark.parametrize(
    ("gaps", "more", "is_planned"), [(0, "", True), (1, "", False), (1, "etcd.snapshot_damaged", True)]
)
def test_the_consent_for_a_snapshot_does_not_cover_half_of_it(gaps: int, more: str, is_planned: bool) -> None:
    torn = facts(1, **TORN, snapshots=(Snapshot("/x.db", 10**7, 100, 4000),))
    found = Salvage(revision=4000, kinds={"pods": 7}, is_damaged=bool(gaps), is_of_kubernetes=True, gaps=gaps)
    seen = cluster(torn, allow=("etcd.snapshot_restore=m1:/x.db", more))
    named = {"kuberevive_etcd_snapshot": "/x.db"}
    _, steps, refusals = decide(replace(seen, settings=named, salvages={("m1", "/x.db"): found}))
    assert ("etcd_quorum_restore" in [step.kind for step in steps]) == is_planned
    asked = [
        (no.consent, "7 objects are saved" in in_one_line(no, seen))
        for no in refusals
        if no.kind == "etcd_quorum_restore"
    ]
    assert asked == [("etcd.snapshot_restore=m1:/x.db etcd.snapshot_damaged", True)] * (not is_planned)


PARTIAL = Salvage(revision=4000, kinds={"pods": 7}, is_damaged=True, is_of_kubernetes=True, gaps=1)


@pytest.mark.parametrize(
    ("found", "size", "words"),
    [
        (replace(PARTIAL, unread=1, closed=("persistentvolumes/v",)), 4096, "persistentvolumes/v"),
        (replace(PARTIAL, stranded=("pods/shop/web",)), 4096, "pods/shop/web"),
        (Salvage(unexamined="timeout"), 4096, "no checksum and could not be read (timeout)"),
        (Salvage(unexamined="timeout"), 4096 + 32, ""),
        (None, 4096, "this run has not examined it"),
        (None, 4096 + 32, ""),
        (replace(PARTIAL, unread=1, gaps=0), 4096, ""),
    ],
)
def test_what_kubernetes_may_delete_needs_a_consent_of_its_own(found: Salvage, size: int, words: str) -> None:
    def decided(*more: str) -> tuple[list[bool], list[tuple[str, bool]]]:
        torn = facts(1, **TORN, snapshots=(Snapshot("/x.db", size, 100, 4000),))
        seen = cluster(torn, allow=("etcd.snapshot_restore=m1:/x.db", "etcd.snapshot_damaged", *more))
        _, steps, refusals = decide(replace(seen, salvages={("m1", "/x.db"): found} if found else {}))
        return (
            [step.args["unprotected"] for step in steps if step.kind == "etcd_quorum_restore"],
            [
                (no.consent.split()[-1], words in in_one_line(no, seen))
                for no in refusals
                if no.kind == "etcd_quorum_restore"
            ],
        )

    assert decided() == (([], [("etcd.objects_unprotected", True)]) if words else ([False], []))
    assert decided("etcd.objects_unprotected") == ([True], [])


@pytest.mark.parametrize(
    ("consent", "words"),
    [("etcd.snapshot_foreign", "is from another cluster"), ("etcd.objects_unprotected", "cannot be checked")],
)
def test_the_plan_shows_which_guard_a_consent_lifts(consent: str, words: str) -> None:
    def title(*more: str) -> str:
        torn = facts(1, **TORN, snapshots=(Snapshot("/x.db", 4096 + 32, 100, 4000),))
        _, steps, _ = decide(cluster(torn, allow=("etcd.snapshot_restore=m1:/x.db", *more)))
        return next(step.title for step in steps if step.kind == "etcd_quorum_restore")

    assert (words in title(), words in title(consent)) == (False, True)


@pytest.mark.parametrize(("size", "read"), [(8192, [("m1", "/x.db")]), (8192 + 32, [])])
def test_a_snapshot_without_a_checksum_is_read_before_it_replaces_a_living_cluster(size: int, read: Any) -> None:
    seen = cluster(facts(1, snapshot_named=True, snapshots=(Snapshot("/x.db", size, 100, 4000),)))
    assert to_examine(seen, [SimpleNamespace(code="etcd.restore_asked")]) == read


def test_restore_etcd_without_a_snapshot_restores_a_lost_quorum_once() -> None:
    def asked(*each: Any) -> Any:
        seen = cluster(*each, allow=("etcd.quorum_restore=m1",))
        return decide(replace(seen, settings={"kuberevive_etcd_restore": True}))

    _, steps, _ = asked(facts(1, **ALONE), facts(2, **TORN), facts(3, **TORN))
    assert [step.args["source"] for step in steps if step.kind == "etcd_quorum_restore"] == ["member"]
    assert asked(facts(1, restored="run7 9 9 /db"), facts(2), facts(3)) == ((), (), ())


@pytest.mark.parametrize(
    ("earlier", "bump"), [({"db_revision": 1_000_009_000}, 2_000_005_000), ({"rewound": 5}, 2 * 10**9)]
)
def test_a_second_restore_ends_beyond_the_revisions_of_the_first(earlier: dict[str, Any], bump: int) -> None:
    torn = facts(1, **TORN, **earlier, snapshots=(Snapshot("/x.db", 4_096_032, 100, 4000),))
    _, steps, _ = decide(cluster(torn, allow=("etcd.snapshot_restore=m1:/x.db",)))
    assert [step.args["bump"] for step in steps if step.kind == "etcd_quorum_restore"] == [bump]


@pytest.mark.parametrize(("revision", "offered"), [(8700, ""), (9000, "etcd.quorum_restore=m1")])
def test_a_held_member_that_seems_behind_is_started_before_it_is_offered(revision: int, offered: str) -> None:
    """A restore from m2 has stopped it, and was killed."""
    held = facts(1, **HELD_BACK, db_revision=revision)
    torn = facts(2, **SILENT, db_revision=9000, log_tail=('{"msg":"failed to read WAL, cannot be repaired"}',))
    _, steps, refusals = decide(cluster(held, torn, facts(3, **SILENT, wal_files=0, db_used=0)))
    assert ("etcd_release", "m1") in {(s.kind, s.host) for s in steps}
    assert [r.consent for r in refusals if r.kind == "etcd_quorum_restore"] == [offered]


@pytest.mark.parametrize(
    ("gaps", "allow", "first"), [(1, (), "snapshot"), (1, ("etcd.quorum_restore=m1",), "database"), (0, (), "database")]
)
def test_a_salvage_that_lost_its_end_does_not_disown_a_later_snapshot(gaps, allow, first) -> None:
    night = Snapshot("/x.db", 4096 + 32, 100, PARTIAL.revision + 2)
    torn = facts(1, **TORN, data_mtime=200, log_mtime=200, snapshots=(night,))
    salvages = {("m1", f"{torn.data_dir}/member/snap/db"): replace(PARTIAL, gaps=gaps)}
    assert sources(replace(cluster(torn, allow=allow), salvages=salvages))[0].kind == first


def test_three_times_as_many_members_are_judged_three_times_as_often() -> None:
    def diagnoses(count: int) -> int:
        seen = cluster(*(facts(number, members=members(count)) for number in range(1, count + 1)))
        with patch.object(etcd_sources, "condition", wraps=condition) as judged:
            assert len(sources(seen)) == count
        return judged.call_count

    assert diagnoses(9) == 3 * diagnoses(3)
