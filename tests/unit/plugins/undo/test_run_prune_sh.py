"""Which backups of earlier runs are removed from a node."""

from __future__ import annotations

import os
import subprocess
import time
from pathlib import Path

import pytest
from builders.confined import step

RUNS = [f"202612{day:02}T031500Z-0a1b2c3d" for day in range(1, 15)]


@pytest.mark.parametrize(("keep", "left"), [("3", RUNS[-3:]), ("20", RUNS)])
def test_old_backups_go_but_none_that_nobody_can_make_again(
    shell: list[str], tmp_path: Path, keep: str, left: list[str]
) -> None:
    vault = tmp_path / "vault"
    for run in RUNS:
        (vault / run / "files").mkdir(parents=True)
        (vault / run / "journal").write_text("t\thosts_entry@here\tput /x\n")
    (vault / RUNS[0] / "files" / "member").mkdir()
    moved = f"t\tetcd_hold@here\taside /var/lib/etcd/member {vault}/{RUNS[0]}/files/member\n"
    (vault / RUNS[0] / "journal").write_text(moved)
    (vault / RUNS[1] / "journal").write_text("t\tencryption_config_sync@here\tput /x\n")
    (vault / RUNS[2] / "journal").write_text("t\tdisk_space@here\tpack /var/spool/postfix/maildrop /x.tar.gz\n")
    for run in RUNS[3:9]:
        (vault / run / "etcd-snapshot.db").touch()
    (vault / "of an operator").mkdir()
    answer = step(shell, tmp_path, "run_prune.sh", run=RUNS[-1], keep=keep, mib="2048")
    stay = {*RUNS[:3], *RUNS[4:9], *left}
    assert sorted(os.listdir(vault)) == sorted({*stay, "of an operator"})
    assert len(answer.lines) == len(RUNS) - len(stay)


def test_backups_that_take_too_much_go_but_for_those_of_this_run(shell: list[str], tmp_path: Path) -> None:
    for run in RUNS[:3]:
        (tmp_path / "vault" / run / "files").mkdir(parents=True)
        (tmp_path / "vault" / run / "files/large").write_bytes(os.urandom(2_000_000))
    step(shell, tmp_path, "run_prune.sh", run=RUNS[2], keep="10", mib="1")
    assert os.listdir(tmp_path / "vault") == [RUNS[2]]


def test_only_the_newest_snapshot_is_kept_whatever_its_size(shell: list[str], tmp_path: Path) -> None:
    for run in RUNS[:3]:
        (tmp_path / "vault" / run).mkdir(parents=True)
        (tmp_path / "vault" / run / "etcd-snapshot.db").write_bytes(os.urandom(2_000_000))
    step(shell, tmp_path, "run_prune.sh", run=RUNS[5], keep="10", mib="3")
    assert sorted(os.listdir(tmp_path / "vault")) == RUNS[1:3]


def test_moved_data_is_kept_with_a_blank_in_its_path_and_without_a_line_in_the_journal(
    shell: list[str], tmp_path: Path
) -> None:
    vault = tmp_path / "vault"
    for path in (f"{RUNS[0]}/files/my logs", f"{RUNS[1]}/files/etcd/member", f"{RUNS[2]}/files/etc"):
        (vault / path).mkdir(parents=True)
    (vault / RUNS[0] / "journal").write_text(f"t\tx@here\taside /my logs {vault}/{RUNS[0]}/files/my logs\n")
    (vault / RUNS[3]).mkdir()  # the newest, for this run has changed nothing here
    step(shell, tmp_path, "run_prune.sh", run=RUNS[5], keep="1", mib="2048")
    assert sorted(os.listdir(vault)) == [*RUNS[:2], RUNS[3]]


def test_backups_in_memory_are_removed_too(shell: list[str], tmp_path: Path) -> None:
    for home, run in (("vault", 0), ("run", 0), ("shm", 1), ("run", 2)):
        (tmp_path / home / RUNS[run]).mkdir(parents=True)
    step(shell, tmp_path, "run_prune.sh", run=RUNS[2], keep="1", mib="2048")
    assert list(tmp_path.glob("*/*Z-*")) == [tmp_path / "run" / RUNS[2]]


@pytest.mark.parametrize(("days", "stays"), [(89, True), (91, False)])
def test_even_the_newest_snapshot_expires(shell: list[str], tmp_path: Path, days: int, stays: bool) -> None:
    snapshot = tmp_path / "vault" / RUNS[0] / "etcd-snapshot.db"
    (snapshot.parent / "files" / "member").mkdir(parents=True)
    snapshot.touch()
    os.utime(snapshot, (time.time() - days * 86400,) * 2)
    step(shell, tmp_path, "run_prune.sh", run=RUNS[1], keep="10", mib="2048")
    assert (snapshot.exists(), (snapshot.parent / "files" / "member").exists()) == (stays, True)


def _moved(tmp_path: Path) -> tuple[str, Path]:
    """A run, and the data that it has moved to another disk. Its journal also names a directory that is not its own."""
    run = f"20200101T000000Z-{os.urandom(4).hex()}"  # no other test's process uses it
    moved = tmp_path / "my disk" / f"member.kuberevive-{run}-1"
    for path in (moved, tmp_path / "my disk" / "member", tmp_path / "vault" / run, tmp_path / "vault" / RUNS[1]):
        path.mkdir(parents=True)
    (moved / "db").touch()
    lines = (f"t\tetcd_hold@here\taside /member {to}\n" for to in (moved, moved.with_name("member")))
    (tmp_path / "vault" / run / "journal").write_text("".join(lines))
    return run, moved


def test_moved_data_is_only_removed_if_its_run_is_named(shell: list[str], tmp_path: Path) -> None:
    run, moved = _moved(tmp_path)
    answer = step(shell, tmp_path, "run_prune.sh", run=RUNS[1], keep="1", mib="2048")
    assert (answer.values, answer.changed, moved.exists()) == ({"needed": run}, False, True)
    assert step(shell, tmp_path, "run_prune.sh", run=RUNS[1], keep="0", mib="2048", remove=run).changed
    assert (sorted(os.listdir(tmp_path / "vault")), os.listdir(moved.parent)) == ([RUNS[1], "removed"], ["member"])
    assert not step(shell, tmp_path, "run_prune.sh", run=RUNS[1], keep="0", mib="2048", remove=run).changed


def test_moved_data_that_a_process_uses_is_not_removed(shell: list[str], tmp_path: Path) -> None:
    run, moved = _moved(tmp_path)
    with (moved / "db").open() as db, subprocess.Popen(["sleep", "600"], stdin=db) as etcd:
        answer = step(shell, tmp_path, "run_prune.sh", keep="0", mib="2048", remove=run)
        etcd.kill()
    assert answer.lines == [f"the saved files of run {run} are not removed, because a process uses them"]
    assert (moved / "db").exists()


def test_the_undo_of_a_restore_knows_that_the_earlier_data_was_removed(shell: list[str], tmp_path: Path) -> None:
    run, moved = _moved(tmp_path)
    (tmp_path / "vault" / RUNS[1] / "journal").write_text(f"s\tetcd_quorum_restore@here\tleft {RUNS[1]} data so\n")
    step(shell, tmp_path, "run_prune.sh", keep="0", mib="2048", remove=run)
    answer = step(shell, tmp_path, "etcd_undo.sh", do="find", id=RUNS[1], data_dir="")
    assert answer.refused == (
        "missing",
        f"{moved} does not exist, and the earlier etcd data of this node was kept there",
    )


def test_no_snapshot_expires_in_a_directory_that_is_not_our_own(shell: list[str], tmp_path: Path) -> None:
    snapshot = tmp_path / "elsewhere" / RUNS[0] / "etcd-snapshot.db"
    for path in (snapshot.parent, tmp_path / "run" / RUNS[0]):
        path.mkdir(parents=True)
    snapshot.touch()
    os.utime(snapshot, (0, 0))
    (tmp_path / "vault").symlink_to(tmp_path / "elsewhere")
    step(shell, tmp_path, "run_prune.sh", run=RUNS[1], keep="10", mib="2048")
    assert snapshot.exists()


def test_all_but_the_five_newest_snapshots_expire_after_a_month(shell: list[str], tmp_path: Path) -> None:
    snapshots = [tmp_path / "vault" / run / "etcd-snapshot.db" for run in RUNS[:7]]
    for snapshot, days in zip(snapshots, (31, 29, 31, 31, 31, 31, 31), strict=True):
        snapshot.parent.mkdir(parents=True)
        snapshot.touch()
        os.utime(snapshot, (time.time() - days * 86400,) * 2)
    step(shell, tmp_path, "run_prune.sh", run=RUNS[8], keep="10", mib="2048")
    assert [each for each in snapshots if each.exists()] == snapshots[1:]
    assert sorted(os.listdir(tmp_path / "vault")) == RUNS[:7]


def test_the_backups_of_an_unfinished_repair_stay(shell: list[str], tmp_path: Path) -> None:
    for run in RUNS[:3]:
        (tmp_path / "vault" / run).mkdir(parents=True)
    (tmp_path / "vault" / RUNS[0] / "unfinished-coredns").touch()
    step(shell, tmp_path, "run_prune.sh", run=RUNS[2], keep="1", mib="2048")
    assert sorted(os.listdir(tmp_path / "vault")) == [RUNS[0], RUNS[2]]


def test_the_snapshot_of_this_run_stays_although_the_clock_was_set_forward(shell: list[str], tmp_path: Path) -> None:
    snapshot = tmp_path / "vault" / RUNS[0] / "etcd-snapshot.db"
    snapshot.parent.mkdir(parents=True)
    snapshot.touch()
    os.utime(snapshot, (0, 0))
    step(shell, tmp_path, "run_prune.sh", run=RUNS[0], keep="10", mib="2048")
    assert snapshot.exists()


def test_runs_that_are_newer_than_the_clock_do_not_push_out_the_last_run(shell: list[str], tmp_path: Path) -> None:
    for run in RUNS:
        (tmp_path / "vault" / run).mkdir(parents=True)
    step(shell, tmp_path, "run_prune.sh", run=RUNS[1], keep="3", mib="2048")
    assert sorted(os.listdir(tmp_path / "vault")) == [RUNS[0], RUNS[1], RUNS[-1]]


@pytest.mark.parametrize(
    "name", ["notes.txt", "etcd-snapshot.db.bak", ".keep", "my copy", "all-pods.json", "work.1.txt"]
)
def test_a_run_directory_with_the_file_of_an_operator_stays_whole(shell: list[str], tmp_path: Path, name: str) -> None:
    annotated = tmp_path / "vault" / RUNS[0]
    (annotated / "files").mkdir(parents=True)
    (annotated / name).touch()
    (tmp_path / "vault" / RUNS[1]).mkdir()
    answer = step(shell, tmp_path, "run_prune.sh", run=RUNS[1], keep="1", mib="2048")
    assert set(os.listdir(annotated)) == {"files", name}
    assert answer.values == {"needed": RUNS[0]}


def test_the_temporary_directories_of_killed_repairs_are_removed(shell: list[str], tmp_path: Path) -> None:
    vault = tmp_path / "vault"
    left = [f".restore-{RUNS[0]}", f".images-{RUNS[0]}"]
    # A backup may run beside a repair.
    others = [f".backup-{RUNS[0]}", ".restore-notes", f".restore-{RUNS[1]}"]
    for name in (*left, *others):
        (vault / name).mkdir(parents=True)
    answer = step(shell, tmp_path, "run_prune.sh", run=RUNS[1], keep="10", mib="2048")
    assert set(os.listdir(vault)) == set(others)
    assert len(answer.lines) == len(left)
