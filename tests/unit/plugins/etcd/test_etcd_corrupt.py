"""The CORRUPT alarm: what a majority has is right, if the operator agrees, and without one nothing is changed."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from builders.diagnosed import diagnose
from builders.etcd_nodes import NOW, SILENT, cluster, codes, decide, facts, kinds, status

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.checklist import CouldNotTell, Ok
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.etcd.etcd_cluster_checks import data_corrupt
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_content import LATELY, NO_HASH
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_earlier import known_already
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_metrics import Fsyncs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.observe import merge
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node

ALARM = ("memberID:2 alarm:CORRUPT",)


def member(number: int, data: str) -> Any:
    return facts(number, status=status(number, errors=ALARM), linearizable=False, data_hash=data)


@pytest.mark.parametrize(
    ("hashes", "allowed", "reason", "consent"),
    [
        (("a", "b", "a"), False, "the etcd data of m2 differs from that of m1, m3", "etcd.data_corrupt"),
        (("a", "b", "c"), True, "only 1 of 3 etcd members are known to have the same data", ""),
        (("", "b", ""), True, "only 1 of 3 etcd members are known to have the same data", ""),
        (("a", "a", "a"), False, "", ""),
    ],
)
def test_only_a_majority_with_the_same_data_is_right(
    hashes: tuple[str, ...], allowed: bool, reason: str, consent: str
) -> None:
    allow = ("etcd.data_corrupt",) if allowed else ()
    _, steps, refusals = decide(cluster(*(member(i, each) for i, each in enumerate(hashes, 1)), allow=allow))
    assert kinds(steps) == ([] if reason else ["etcd_alarm_disarm@m1"])
    assert [(r.reason.startswith(reason), r.consent) for r in refusals] == ([(True, consent)] if reason else [])


def test_the_member_that_differs_is_stopped_before_the_alarm_is_disarmed_and_replaced_after_it() -> None:
    before = cluster(member(1, "a"), member(2, "b"), member(3, "a"), allow=("etcd.data_corrupt",))
    _, (hold, *_), _ = decide(before)
    assert hold.id == "etcd_hold@m2"
    held = registry.KINDS[hold.kind].after(before.nodes[1], hold.args)
    _, steps, _ = decide(cluster(before.nodes[0], held, before.nodes[2], allow=("etcd.data_corrupt",)))
    assert kinds(steps) == ["etcd_alarm_disarm@m1", "etcd_member_replace@m2"]
    findings, steps, refusals = decide(cluster(facts(1), held, facts(3)))
    assert "etcd.member_data_lost@m2" in codes(findings)
    assert (kinds(steps), refusals) == (["etcd_member_replace@m2"], ())


def test_a_member_whose_data_nobody_compared_may_not_come_back_into_a_working_cluster() -> None:
    """The alarm accuses m2. What it names and does not answer is wrong by etcd's own word."""
    allow = ("etcd.data_corrupt",)
    away = Node("m2", ("masters",), NOW, reachable=False, why="no route to host")
    for second, reason, consent in (
        (facts(2, **SILENT), "the etcd data of m2 differs", "etcd.data_corrupt"),
        (away, "the etcd data of m2 could not be compared", ""),
    ):
        _, steps, refusals = decide(cluster(member(1, "a"), second, member(3, "a")))
        assert steps == ()
        assert [(r.reason.startswith(reason), r.consent) for r in refusals if r.kind == "etcd_alarm_disarm"] == [
            (True, consent)
        ]
    _, steps, _ = decide(cluster(member(1, "a"), facts(2, **SILENT), member(3, "a"), allow=allow))
    assert kinds(steps)[0] == "etcd_hold@m2"
    _, steps, _ = decide(cluster(member(1, "a"), away, member(3, "a"), allow=("host.gone=m2",)))
    assert kinds(steps) == ["etcd_alarm_disarm@m1"]
    silent = cluster(member(1, "a"), member(2, "a"), facts(3, **SILENT))  # nobody accuses m3
    assert "could not be compared" in decide(silent)[2][0].reason


def compared(*data: str, version: str = "3.6.16") -> Any:
    """Members that answer; the first leads, and was told these hashes."""
    hashes = tuple((str(i), each) for i, each in enumerate(data, 1))
    members = [facts(i) for i in range(1, len(data) + 1)]
    assert members[1].status is not None
    members[1] = replace(members[1], status=replace(members[1].status, version=version))
    return [replace(members[0], hashes=hashes), *members[1:]]


def test_a_member_whose_data_differs_is_found_before_etcd_notices_it() -> None:
    findings, steps, refusals = decide(cluster(*compared("a@1", "b@1", "a@1")))
    assert codes(findings) == ["etcd.data_corrupt@m1"]
    assert findings[0].summary.startswith("the etcd data of m2 differs from that of m1, m3")
    assert "m2: revision 6000, hash b@1" in findings[0].evidence
    assert (steps, [r.consent for r in refusals]) == ((), ["etcd.data_corrupt"])
    _, steps, _ = decide(cluster(*compared("a@1", "b@1", "a@1"), allow=("etcd.data_corrupt",)))
    assert kinds(steps) == ["etcd_hold@m2", "etcd_member_replace@m2"]


def test_hashes_that_cannot_be_compared_say_nothing() -> None:
    """Of other versions, or of data that was compacted up to another revision, or of members that are gone."""
    for members in (
        compared("a@1", "b@1", "a@1", version="3.5.20"),
        compared("a@1", "b@2", "a@1"),
        compared("a@1", "a@1", "a@1"),
        [replace(each, hashes=(("1", "a@1"), ("9", "b@1"))) for each in compared("", "", "")],
    ):
        assert decide(cluster(*members)) == ((), (), ())


def test_a_member_of_another_cluster_is_replaced_with_consent() -> None:
    """Somebody restored a snapshot on m1 alone."""
    own = facts(1, members=facts(1).members[:1])
    assert own.status is not None
    other = replace(own, status=replace(own.status, cluster_id="88", revision=5000))
    findings, steps, refusals = decide(cluster(other, facts(2), facts(3)))
    assert ("etcd.members_disagree@m1" in codes(findings), steps) == (True, ())
    assert "the etcd data of m1 differs from that of m2, m3" in refusals[0].reason
    _, steps, _ = decide(cluster(other, facts(2), facts(3), allow=("etcd.data_corrupt",)))
    assert kinds(steps) == ["etcd_hold@m1", "etcd_member_replace@m1"]


def test_a_cluster_that_works_is_not_stopped_for_two_old_members() -> None:
    """m3 was restored by hand and is in use; m1 and m2 came back with their old data, and have no quorum."""
    old = [facts(i, status=status(i, 5000), linearizable=False) for i in (1, 2)]
    new = facts(3, members=facts(3).members[2:], status=replace(status(3, 900_000), cluster_id="88"))
    _, steps, refusals = decide(cluster(*old, new, allow=("etcd.data_corrupt",)))
    assert "etcd_hold@m3" not in kinds(steps)
    assert "an operator must decide" in next(r.reason for r in refusals if r.kind == "etcd_alarm_disarm")


@pytest.mark.parametrize("allowed", [False, True])
def test_a_quota_that_is_nearly_full_is_reported_before_the_alarm(allowed: bool) -> None:
    members = [facts(i, status=status(i, in_use=1_800 << 20, db_size=1_900 << 20)) for i in (1, 2, 3)]
    findings, steps, refusals = decide(cluster(*members, allow=("etcd.quota_raise",) if allowed else ()))
    assert (codes(findings), findings[0].severity) == (["etcd.no_space@m1"], "warning")
    assert findings[0].summary.startswith("the data of etcd takes 88% of its quota")
    assert (kinds(steps), [r.consent for r in refusals]) == (
        (["etcd_defragment@m1"], []) if allowed else ([], ["etcd.quota_raise"])
    )
    assert ["raise its quota" in step.title for step in steps] == [True] * allowed


@pytest.mark.parametrize(
    ("members", "why"),
    [
        (compared("a@1", "a@1", "a@1"), ""),
        ([*compared("a@1", "a@1"), facts(3, **SILENT)], ""),
        ([facts(1)], ""),
        ([*compared("a@1", "a@1"), facts(3)], "no comparable hash for m3;"),
        (compared("a@1", "b@2", "a@1"), "no comparable hash for m1, m2, m3;"),
        (compared("a@1", "b@1", "a@1", version="3.5.20"), "different etcd versions"),
        ([facts(n, status=status(n, in_use=257 << 20)) for n in (1, 2, 3)], "-e kuberevive_etcd_compare=true"),
    ],
)
def test_data_that_was_not_compared_is_not_called_the_same(members: Any, why: str) -> None:
    found = cluster(*members)
    verdict = data_corrupt(found.masters[0], found)
    assert isinstance(verdict, CouldNotTell) and why in verdict.why if why else verdict == Ok()


def test_a_member_that_starts_late_is_compared_too() -> None:
    early, late = compared("a@1", "a@1")[0], compared("c@1", "c@1", "d@1")[0]
    assert [known_already(None, [each])["HASHES"] for each in (facts(1, **SILENT), early, late)] == ["", "1,2", "1,2,3"]
    for looks in ((early, late), (late, early), (late, facts(1))):
        assert merge(*(cluster(each).masters[0] for each in looks)).etcd == late
    new_leader = facts(2, hashes=late.hashes)
    assert codes(decide(cluster(early, new_leader, facts(3)))[0]) == ["etcd.data_corrupt@m1"]


LATE = "curl: (28) Operation timed out"
ASKED = {"kuberevive_etcd_compare": True}


def large(age: int = 60, error: str = "", hashes: str = "") -> list[Any]:
    """Members of 2 GiB. age: of the process of m3; error: why it told no hash."""
    fsyncs = Fsyncs(1, 0, "0.001", 1, int(NOW.timestamp()) - age)
    told = {"hashes": tuple(zip("123", hashes, strict=False)), "hash_errors": (("3", error),) if error else ()}
    more: dict[int, dict[str, Any]] = {1: told, 2: {}, 3: {"fsyncs": fsyncs}}
    return [facts(n, status=status(n, in_use=2 << 30), quota=8 << 30, **more[n]) for n in (1, 2, 3)]


@pytest.mark.parametrize(
    ("members", "settings", "is_vital"),
    [
        (large(), {}, True),
        (large(error=LATE, hashes="aa"), {}, True),
        (large(2 * LATELY), {}, False),
        (large(2 * LATELY, LATE, "aa"), ASKED, True),
        (large(2 * LATELY, LATE, "aa"), {"kuberevive_allow": ["etcd.data_corrupt"]}, True),
        (large(error=NO_HASH), ASKED, False),
    ],
)
def test_after_a_power_loss_a_cluster_is_not_healthy_without_its_hashes(
    members: Any, settings: dict[str, Any], is_vital: bool
) -> None:
    findings, outcomes = diagnose(replace(cluster(*members), settings=settings), ("etcd",))
    (unknown,) = (each for each in outcomes if each.state == "could_not_tell")
    assert (findings, unknown.code, bool(unknown.vital)) == ((), "etcd.data_corrupt", is_vital)
    assert all(f"m3 ({error})" in unknown.why for __, error in members[0].hash_errors)


def test_a_comparison_that_failed_is_only_repeated_if_it_is_cheap() -> None:
    failed = large(error=LATE, hashes="aa")[0]
    assert known_already(None, [failed])["HASHES"] == "1,2 1,2,3"
    assert known_already(None, [replace(failed, status=status(1))])["HASHES"] == "1,2"
    assert merge(*(cluster(each).masters[0] for each in (failed, large()[0]))).etcd == failed


def test_a_comparison_that_a_compaction_has_spoilt_hides_no_later_one() -> None:
    spoilt, later = compared("a@1", "b@2", "a@1")[0], compared("a@2", "b@2", "a@2")[0]
    assert known_already(None, [spoilt])["HASHES"] == ""
    assert codes(decide(cluster(spoilt, facts(2, hashes=later.hashes), facts(3)))[0]) == ["etcd.data_corrupt@m1"]


@pytest.mark.parametrize(
    ("now", "kept"), [(status(1, errors=ALARM), "a"), (status(1, 6001, errors=ALARM), ""), (status(1), "")]
)
def test_the_hash_of_a_member_counts_while_the_alarm_stops_all_changes(now: Any, kept: str) -> None:
    assert known_already(member(1, "a"), [])["HASH"] == "6000"
    merged = merge(*(cluster(each).masters[0] for each in (member(1, "a"), facts(1, status=now)))).etcd
    assert merged is not None
    assert merged.data_hash == kept


def full(hashes: str, reads: bool) -> list[Any]:
    errors = (*ALARM, "memberID:1 alarm:NOSPACE")
    return [facts(i, status=status(i, errors=errors), linearizable=reads, data_hash=h) for i, h in enumerate(hashes, 1)]


@pytest.mark.parametrize("reads", [True, False])
def test_with_both_alarms_etcd_is_compacted_after_the_corrupt_one_was_disarmed(reads: bool) -> None:
    before = cluster(*full("aaa", reads))
    findings, steps, _ = decide(before)
    assert kinds(steps) == ["etcd_alarm_disarm@m1", "etcd_defragment@m1"]
    assert not any("differs" in each.summary for each in findings)
    after = registry.KINDS[steps[0].kind].after(before.nodes[0], steps[0].args)
    assert "etcd.no_space@m1" in codes(decide(cluster(after))[0])


@pytest.mark.parametrize(("hashes", "consent"), [("aba", "etcd.data_corrupt"), ("abc", "")])
def test_the_history_is_not_compacted_while_the_corrupt_alarm_has_to_stay(hashes: str, consent: str) -> None:
    _, steps, refusals = decide(cluster(*full(hashes, reads=True)))
    assert steps == ()
    assert {each.kind: each.consent for each in refusals} == {"etcd_alarm_disarm": consent, "etcd_defragment": consent}
