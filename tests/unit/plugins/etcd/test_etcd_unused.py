"""etcd's process, its data directory and its disk may have different data: no step gives one copy up for another."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.diagnosed import diagnose
from builders.emptied import emptied
from builders.etcd_nodes import BOTH_HELD, EMPTY, SILENT, cluster, codes, decide, facts, kinds, members, status
from builders.probe_functions import probe_section

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.kubelet.start_needs import lacks
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_content import Position
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_snapshots import Snapshot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_unseen import (
    Below,
    OtherData,
    Unseen,
    unseen,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import MissingMount
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan

COVERED = OtherData("/var/lib/etcd", shown_revision=9000)
URL = "https://127.0.0.1:2379"


def only_master(allow=(), mounts=(), **etcd):
    """Return the findings, steps and refusals for one master whose etcd has begun a new cluster."""
    subject = emptied()
    (node,) = subject.nodes
    node = replace(node, etcd=replace(node.etcd, **etcd), host=replace(node.host, absent_mounts=mounts))
    subject = replace(subject, nodes=(node,), allow=frozenset(allow))
    findings, _ = diagnose(subject)
    return findings, *plan(subject, findings)


@pytest.mark.parametrize("allow", [(), ("etcd.start_empty",)])
@pytest.mark.parametrize("mount", ["/var/lib/etcd", "/var/lib"])
def test_a_disk_that_was_mounted_late_is_no_loss(mount, allow):
    findings, steps, refusals = only_master(allow, other_data=replace(COVERED, mount=mount))
    (cause,) = (each for each in findings if each.severity == "critical" and not each.cause)
    assert cause.code == "etcd.data_not_kept"
    assert f"started before {mount} was mounted, and runs on the directory below that mount" in cause.summary
    assert "nothing is lost" in cause.evidence[-1]
    assert (steps, [each.consent for each in refusals if each.consent]) == ((), ["etcd.data_not_kept"])


def test_etcd_returns_to_its_disk_even_if_the_new_cluster_has_the_higher_revision():
    _, (step,), _ = only_master(["etcd.data_not_kept"], other_data=replace(COVERED, shown_revision=5))
    assert (step.kind, step.args["why"]) == ("etcd_volume", "")
    assert step.args["stays"].endswith("below the mount at /var/lib/etcd")


@pytest.mark.parametrize("allow", [(), ("etcd.start_empty",)])
@pytest.mark.parametrize(
    ("where", "words"),
    [
        ({"mounts": (MissingMount("/var/lib/etcd", "/dev/sdb", "ext4", "/etc/fstab"),)}, "/dev/sdb should be mounted"),
        ({"unseen": Unseen(disks=("/dev/sdb",))}, "/dev/sdb was last mounted at /var/lib/etcd"),
        ({"unseen": Unseen((Below("/var/lib/etcd", 9, 9),))}, "snapshot to /mnt/below/etcd/member/snap/db"),
        ({"unseen": Unseen((Below("/var", 9, 9),))}, "--bind / /mnt/below. Then set"),
    ],
)
def test_no_cluster_begins_anew_while_its_data_is_found(where, words, allow):
    findings, steps, refusals = only_master(allow, **where)
    (empty,) = (each for each in findings if each.code == "etcd.cluster_empty")
    assert any(words in line for line in empty.evidence)
    assert (steps, [each.consent for each in refusals if each.consent]) == ((), [])


def test_the_question_names_what_could_not_be_searched():
    _, _, (refusal,) = only_master(unseen=Unseen(unread=("/var",), hints=("/dev/mapper/etcd",)))
    assert refusal.consent == "etcd.start_empty"
    assert "below the mount at /var on m1; /dev/mapper/etcd on m1" in refusal.reason


@pytest.mark.parametrize(("written", "consent"), [(2000, ""), (500, "etcd.snapshot_restore=m1:/s.db")])
def test_no_snapshot_is_restored_while_newer_data_lies_below_an_empty_disk(written, consent):
    below = Unseen((Below("/var/lib/etcd", 9, written),))
    lost = facts(1, **{**EMPTY, **BOTH_HELD}, unseen=below, snapshots=(Snapshot("/s.db", 32, 1000, 5),))
    _, _, refusals = decide(cluster(lost))
    assert [each.consent for each in refusals if each.kind == "etcd_quorum_restore"] == [consent]


@pytest.mark.parametrize(
    "unit", [{}, {"manifest": None, "unit": "etcd", "join_files": ("/etc/etcd.env",)}], ids=["pod", "unit"]
)
def test_one_of_three_that_has_begun_a_new_cluster_returns_to_its_disk_and_is_not_replaced(unit):
    alone = facts(1, other_data=COVERED, members=members(1), status=status(1, 300), **unit)
    findings, steps, refusals = decide(cluster(alone, facts(2), facts(3), allow=("etcd.data_dir_empty",)))
    assert (codes(findings), kinds(steps), refusals) == (["etcd.data_not_kept@m1"], ["etcd_volume@m1"], ())
    stopped = facts(1, **{**SILENT, **BOTH_HELD})
    assert kinds(decide(cluster(stopped, facts(2), facts(3)))[1]) == ["etcd_release@m1"]


@pytest.mark.parametrize(
    ("count", "member", "words"),
    [
        (1, {"other_data": OtherData("/var/lib/etcd"), "wal_files": 0}, "may have the only copy"),
        (1, {"other_data": replace(COVERED, mount="", is_deleted=True)}, "may have the only copy"),
        (1, {"other_data": replace(COVERED, shown_revision=40)}, "has no later one"),
        (3, {"other_data": COVERED}, "works with the other members"),
    ],
)
def test_an_etcd_that_runs_on_the_real_data_keeps_running(count, member, words):
    others = (facts(number) for number in range(2, count + 1))
    subject = cluster(facts(1, members=members(count), **member), *others, allow=("etcd.data_not_kept",))
    findings, steps, (refusal,) = decide(subject)
    assert (codes(findings), steps) == (["etcd.data_not_kept@m1"], ())
    assert words in refusal.reason
    assert lacks(subject.node("m1"), subject, "etcd"), "no other repair restarts it"
    command = "mount --bind /var/lib /mnt/below && ls -lR /mnt/below/etcd/member /var/lib/etcd/member"
    assert any(line.endswith(command) for line in findings[0].evidence) == bool(member["other_data"].mount)


@pytest.mark.parametrize(("commit", "is_replaced"), [(1600, False), (1, True)])
def test_the_panic_of_a_start_before_the_mount_says_nothing_about_the_data_on_the_disk(commit, is_replaced):
    panic = "panic: tocommit(1617) is out of range [lastIndex(1)]. Was the raft log corrupted, truncated, or lost?"
    crashed = facts(1, **SILENT, log_tail=(panic,), wal_end=Position(2, commit, commit), db_revision=1439)
    assert ("etcd_member_replace@m1" in kinds(decide(cluster(crashed, facts(2), facts(3)))[1])) == is_replaced


def probed(shell, top, after_start, unit="", url=URL):
    """Start a process on top/lib/etcd, change the mounts in a namespace, and return what the probe finds."""
    for name in ("lib/etcd", "disk/etcd"):
        (top / name / "member/snap").mkdir(parents=True)
        (top / name / "member/snap/db").write_text(name)
    (top / "empty").mkdir()
    script = f"""
        cd {top} && mkfifo ready
        sh -c 'exec 3<lib/etcd/member/snap/db; echo >ready; read -r _ <ready' --listen-client-urls={url} &
        KR_PIDS=$! KR_HOME=unit ETCD_UNIT={unit} ETCD_TEXT=--listen-client-urls={URL}
        kr_find_own() {{ :; }}; kr_is_own() {{ :; }}
        read -r _ <ready; {after_start}
        kr_etcd_runs_on {top}/lib/etcd/member/snap/db; kr_etcd_below {top}/lib/etcd
        grep -q {top}/lib /proc/self/mounts && kr_val mounted yes; echo >ready"""
    section = probe_section(["unshare", "-m", *shell], script)
    assert bool(section.value("mounted")) == ("mount" in after_start), "the search leaves the mounts as they are"
    return unseen(section)


@pytest.mark.needs("root", "unshare")
@pytest.mark.parametrize("unit", ["", "etcd"])
@pytest.mark.parametrize(
    ("after_start", "mount", "is_deleted"),
    [
        ("mount --bind disk/etcd lib/etcd", "/lib/etcd", False),
        ("mount --bind disk lib", "/lib", False),
        ("mount --bind empty lib/etcd", "/lib/etcd", False),
        ("rm -r lib/etcd; mv disk/etcd lib/etcd", "", True),
    ],
)
def test_the_probe_sees_what_the_process_runs_on(tmp_path, after_start, mount, is_deleted, unit):
    other, found = probed(["sh"], tmp_path, after_start, unit)
    assert (other, found) == (OtherData(mount and f"{tmp_path}{mount}", is_deleted), Unseen())


@pytest.mark.needs("root", "unshare")
def test_the_probe_finds_data_below_a_mount_and_does_not_take_another_etcd_for_the_member(shell, tmp_path):
    other, found = probed(shell, tmp_path, "mount --bind empty lib/etcd", url="https://127.0.0.1:2382")
    assert (other, [(each.mount, each.size) for each in found.below]) == (None, [(f"{tmp_path}/lib/etcd", 8)])


@pytest.mark.needs("root", "unshare")
@pytest.mark.parametrize("after_start", [":", "mount --bind lib/etcd lib/etcd"])
def test_the_same_files_are_no_finding(tmp_path, after_start):
    assert probed(["sh"], tmp_path, after_start) == (None, Unseen())


@pytest.mark.parametrize(("count", "is_searched"), [("", True), (',"count":"1"', False)])
def test_a_working_member_is_only_searched_if_it_lacks_what_kubeadm_stores(shell, count, is_searched):
    said = f'{{}}\n@http=200\n{{}}\n@http=200\n{{"header":{{}}{count}}}\n@http=200\n{{"count":"9"}}\n@http=200'
    script = f"kr_etcd_snapshots() {{ kr_val searched yes; }}\nKR_ETCD_SAID='{said}'; kr_etcd_search healthy"
    assert bool(probe_section(shell, script).value("searched")) == is_searched
