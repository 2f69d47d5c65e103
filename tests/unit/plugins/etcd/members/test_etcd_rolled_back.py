"""A control plane node whose disk was put back from a snapshot or backup, alone, or with most of the others."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest
from builders.captured import captured
from builders.etcd_nodes import ETCD_HELD, SILENT, cluster, codes, decide, facts, kinds, members, status

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.etcd.rolled_back import older_than_others
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry

PANIC = "panic: tocommit(9000) is out of range [lastIndex(5000)]. Was the raft log corrupted, truncated, or lost?"
CONFLICT = "panic: entry 5001 conflict with committed entry [committed(9000)]"
PUT_BACK: dict[str, Any] = {**SILENT, "log_tail": (PANIC,), "db_revision": 5000}


def test_one_that_was_rolled_back_is_named_so_and_replaced_as_the_others_have_everything() -> None:
    findings, steps, refusals = decide(cluster(facts(1), facts(2), facts(3, **PUT_BACK)))
    assert findings[0].id == "etcd.member_data_lost@m3"
    assert findings[0].summary == "the etcd data of m3 was rolled back: it lacks changes that this member had stored"
    assert (kinds(steps), refusals) == (["etcd_hold@m3", "etcd_member_replace@m3"], ())


def test_what_else_on_the_node_is_older_is_evidence() -> None:
    healthy = captured("current", "healthy")
    assert [older_than_others(n, healthy) for n in healthy.masters] == [(), (), ()]
    node = healthy.node("m2")
    assert node.pki
    assert node.etcd
    assert node.etcd.manifest
    certs = tuple(
        replace(c, not_before=c.not_before - timedelta(days=90)) if c.name == "apiserver" and c.not_before else c
        for c in node.pki.certs
    )
    manifest = replace(node.etcd.manifest, content="  - image: registry.k8s.io/etcd:3.5.9-0\n")
    put_back = {**PUT_BACK, "db_revision": 1, "log_mtime": node.etcd.data_mtime}
    node = replace(node, pki=replace(node.pki, certs=certs), etcd=replace(node.etcd, manifest=manifest, **put_back))
    subject = replace(healthy, nodes=tuple(node if n.name == "m2" else n for n in healthy.nodes))
    found = next(f for f in decide(subject)[0] if f.id == "etcd.member_data_lost@m2")
    assert any(line.startswith("etcd has version 3.5.9 here, and 3.") for line in found.evidence)
    assert "certificates are older than on the other control plane nodes: apiserver" in found.evidence


@pytest.mark.parametrize("more", [{"db_revision": 9000}, {"db_revision": 9000, "log_tail": (CONFLICT,)}])
def test_a_quorum_that_was_rolled_back_is_named_and_nobody_replaces_who_has_more(more: dict[str, Any]) -> None:
    each = [facts(i, status=status(i, 5000)) for i in (1, 2)]
    ahead = facts(3, **{**SILENT, **more}, data_mtime=900)
    findings, steps, refusals = decide(cluster(*each, ahead))
    assert findings[0].summary == "the etcd quorum was rolled back: m3 has changes that the other members lack"
    assert any("restore-etcd.yml" in line for line in findings[0].evidence)
    assert kinds(steps) == ["etcd_hold@m3"], "with the longer log it could become the leader"
    (asked,) = refusals
    assert (asked.consent, "revision 9000 by revision 5000" in asked.reason) == ("etcd.member_data_lost", True)
    # Held, and the quorum has gone on: still nobody else has those changes.
    held = registry.KINDS["etcd_hold"].after(cluster(*each, ahead).nodes[2], steps[0].args)
    later = [facts(i, status=status(i, 12_000)) for i in (1, 2)]
    _, steps, refusals = decide(cluster(*later, held))
    assert (steps, [r.consent for r in refusals]) == ((), ["etcd.member_data_lost"])
    _, steps, _ = decide(cluster(*later, held, allow=("etcd.member_data_lost",)))
    assert kinds(steps) == ["etcd_member_replace@m3"]


def test_who_joined_after_the_snapshot_is_not_taken_for_a_removed_one() -> None:
    """The members that were put back do not know it."""
    each = [facts(i, members=members(2), status=status(i, 5000)) for i in (1, 2)]
    findings, steps, refusals = decide(cluster(*each, facts(3, **SILENT, db_revision=9000)))
    assert "etcd.member_removed@m3" not in codes(findings)
    assert (kinds(steps), [r.consent for r in refusals]) == (["etcd_hold@m3"], ["etcd.member_data_lost"])


@pytest.mark.parametrize("revision", [0, 5990, 6300])
def test_one_that_just_stopped_has_no_more_than_the_others(revision: int) -> None:
    findings, steps, _ = decide(cluster(facts(1), facts(2), facts(3, **SILENT, db_revision=revision)))
    assert (codes(findings), steps) == (["etcd.member_unreachable@m3"], ())


@pytest.mark.parametrize(
    ("written", "skew", "is_newer"), [(1060, 0, False), (990, 0, True), (1060, 70, True), (990, -70, False)]
)
def test_who_was_still_writing_after_the_others_were_asked_is_not_judged(
    written: int, skew: int, is_newer: bool
) -> None:
    """It is restarting in a busy cluster, which has gone on, too."""
    subject = cluster(facts(1), facts(2), facts(3, **SILENT, db_revision=7200, data_mtime=written, log_mtime=written))
    node = replace(subject.nodes[2], clock_skew=skew)
    findings, steps, _ = decide(replace(subject, nodes=(*subject.nodes[:2], node)))
    assert kinds(steps) == (["etcd_hold@m3"] if is_newer else [])
    assert ("was rolled back" in findings[0].summary) is is_newer


def test_one_that_the_others_do_not_know_is_not_removed_with_what_only_it_has() -> None:
    """However lately it wrote."""
    each = [facts(i, members=members(2), status=status(i, 5000)) for i in (1, 2)]
    _, steps, refusals = decide(cluster(*each, facts(3, **SILENT, db_revision=9000, data_mtime=2000, log_mtime=2000)))
    assert (kinds(steps), [r.consent for r in refusals]) == (["etcd_hold@m3"], ["etcd.member_data_lost"])


@pytest.mark.parametrize("listens", [True, None])
def test_one_that_may_be_running_is_not_judged_by_its_file(listens: bool | None) -> None:
    """There is no curl to ask it."""
    unasked = facts(3, **{**SILENT, "asked_with": "", "listening": listens, "db_revision": 9000})
    assert decide(cluster(facts(1), facts(2), unasked))[1] == ()


def test_what_a_restored_quorum_leaves_behind_has_been_decided() -> None:
    """The operator has agreed to the data of m1, which is older."""
    removed = {**SILENT, **ETCD_HELD, "held_state": "removed", "held_line": "the quorum of etcd was restored"}
    restored = facts(1, members=members(1), status=status(1, 5000))
    _, steps, refusals = decide(cluster(restored, *(facts(i, **removed, db_revision=9000) for i in (2, 3))))
    assert [s for s in kinds(steps) if "replace" in s] == ["etcd_member_replace@m2", "etcd_member_replace@m3"]
    assert refusals == ()


def test_two_that_were_rolled_back_are_no_ordinary_loss() -> None:
    survivor = facts(1, linearizable=False, status=status(1, 9000))
    _, steps, refusals = decide(cluster(survivor, facts(2, **PUT_BACK), facts(3, **PUT_BACK)))
    assert kinds(steps) == ["etcd_hold@m2", "etcd_hold@m3"]
    asked = next(r for r in refusals if r.kind == "etcd_quorum_restore")
    assert asked.reason.startswith("the etcd data of m2 and m3 was rolled back")
    assert "The highest revision is 9000, on m1." in asked.reason
    assert asked.consent == "etcd.quorum_restore=m1"


@pytest.mark.parametrize(("behind", "source"), [(5000, "m2"), (8900, "m1"), (0, "m1")])
def test_a_member_that_starts_is_no_source_where_a_database_has_much_more(behind: int, source: str) -> None:
    """It was put back or stopped long ago; the log of the one with the newest data is damaged."""
    torn = facts(2, **SILENT, db_revision=9000, log_tail=('{"msg":"failed to read WAL, cannot be repaired"}',))
    old = facts(1, **SILENT, db_revision=behind)
    _, _, refusals = decide(cluster(old, torn, facts(3, **{**SILENT, "wal_files": 0, "db_used": 0})))
    asked = next(r for r in refusals if r.kind == "etcd_quorum_restore")
    assert asked.consent.split()[0] == f"etcd.quorum_restore={source}"
    assert ("lack many changes" in asked.reason) is (source == "m2")
