"""The sh of an etcd member's own node, in the three shells, with a systemctl and an etcd that only pretend."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from builders.etcd_node import FIRST, FULL, MANIFEST, Node, etcd_node
from builders.sh_files import sh_file

pytestmark = pytest.mark.needs("root")


@pytest.fixture(params=[MANIFEST, FIRST], ids=["joined", "first"])
def node(tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[Node]:
    with etcd_node(tmp_path, request.param) as made:
        yield made


def test_hold_and_release_leave_everything_as_it_was(node: Node, shell: list[str]) -> None:
    before = node.read("manifests/etcd.yaml")
    first = node.run(shell, "hold")
    assert first.returncode == 0, first.stdout + first.stderr
    assert sorted(p.name for p in (node.home / "kuberevive-held").iterdir()) == ["etcd.yaml", "kube-apiserver.yaml"]
    assert list((node.home / "manifests").iterdir()) == []
    assert node.read("kubelet") == "active\n"  # one that ran runs again
    again = node.run(shell, "hold")
    assert "@changed" not in again.stdout
    assert node.run(shell, "release").returncode == 0
    assert node.read("manifests/etcd.yaml") == before
    assert not (node.home / "kuberevive-held").exists()
    assert node.read("etcd/member/snap/db") == "old"


@pytest.mark.needs("kill")
def test_start_moves_the_old_data_away_once_and_changes_two_arguments(node: Node, shell: list[str]) -> None:
    before = node.read("manifests/etcd.yaml")
    answer = node.run(shell, "start")
    assert answer.returncode == 0, answer.stdout + answer.stderr
    assert "@done" in answer.stdout
    assert not (node.home / "etcd/member").exists()
    assert node.read(f"vault/try/files{node.home}/etcd/member/snap/db") == "old"
    assert node.read(f"vault/try/files{node.home}/manifests/etcd.yaml") == before
    after = node.read("manifests/etcd.yaml").splitlines()
    assert f"    - --initial-cluster={FULL}" in after
    assert after.count("    - --initial-cluster-state=existing") == 1
    others = [line for line in after if "--initial-cluster" not in line]
    assert others == [line for line in before.splitlines() if "--initial-cluster" not in line]
    assert (node.home / "manifests/etcd.yaml").stat().st_mode & 0o777 == 0o600
    assert node.read("kuberevive-held/etcd-readd") == "42\n"
    assert (node.home / "kuberevive-held/kube-apiserver.yaml").exists()
    # The new member has written its own data by now: a rerun must not touch it.
    (node.home / "etcd/member").mkdir()
    (node.home / "etcd/member/mine").write_text("new", encoding="utf-8")
    again = node.run(shell, "start")
    assert again.returncode == 0, again.stdout + again.stderr
    assert "@changed" not in again.stdout
    assert node.read("etcd/member/mine") == "new"
    assert node.run(shell, "finish").returncode == 0
    assert (node.home / "manifests/kube-apiserver.yaml").exists()
    assert not (node.home / "kuberevive-held").exists()


def test_start_refuses_when_data_came_since_it_was_judged(node: Node, shell: list[str]) -> None:
    (node.home / "etcd/member/wal").mkdir()
    (node.home / "etcd/member/wal/0.wal").write_text("x", encoding="utf-8")
    answer = node.run(shell, "start")
    assert answer.returncode == 3
    assert "@refused changed" in answer.stdout
    assert "@changed" not in answer.stdout
    assert node.read("etcd/member/snap/db") == "old"
    assert not (node.home / "systemctl.log").exists()


def test_hold_notes_what_the_member_was_judged_to_be_until_it_is_over(node: Node, shell: list[str]) -> None:
    assert node.run(shell, "hold", WHY="unusable panic: page 7 already freed").returncode == 0
    parts = node.read("kuberevive-held/etcd-why").split(" ", 4)
    assert (parts[:3], parts[4]) == (["unusable", "0", "3"], "panic: page 7 already freed\n")
    assert int(parts[3]) >= int((node.home / "etcd/member/snap/db").stat().st_mtime)
    assert node.run(shell, "hold", WHY="good nothing").returncode == 0
    assert node.read("kuberevive-held/etcd-why").startswith("unusable ")
    assert node.run(shell, "release").returncode == 0
    assert not (node.home / "kuberevive-held").exists()


# Stand-ins for the two processes that a hold ends. Files set how long each takes to exit, and etcd's last write.
ENDING = """
kr_api_pids() { [ -e {home}/api.ends ] || echo 4194304; }
kr_etcd_pids() { [ -e {home}/etcd.ends ] || echo 4194304; }
kill() {
  case $1 in -9) : >{home}/api.ends ;; esac
  [ ! -e {home}/api.ends ] || { sleep 2; echo final >{home}/etcd/member/snap/db; : >{home}/etcd.ends; }
}
"""


def test_the_note_is_written_only_when_etcd_has_ended(node: Node, shell: list[str]) -> None:
    """D1: an API server that outlives its grace period must not bring the note about before etcd's last write."""
    member = sh_file("etcd_hold.sh").read_text(encoding="utf-8")
    slow = member.replace("\nkr_none()", ENDING.replace("{home}", str(node.home)) + "\nkr_none()")
    answer = node.run(shell, "hold", text=slow, WHY="rogue it is a cluster of its own", APISERVER_GRACE="1")
    assert answer.returncode == 0, answer.stdout + answer.stderr
    assert "@did waited 1 s for: kube-apiserver to exit" in answer.stdout
    parts = node.read("kuberevive-held/etcd-why").split(" ", 4)
    db = (node.home / "etcd/member/snap/db").stat()
    assert (parts[0], parts[2]) == ("rogue", str(db.st_size)) == ("rogue", "6")
    assert int(parts[3]) >= int(db.st_mtime)


def test_a_second_manifest_that_kubelet_would_start_is_refused(node: Node, shell: list[str]) -> None:
    (node.home / "manifests/etcd.yaml.bak").write_text("    - --initial-advertise-peer-urls=x\n", encoding="utf-8")
    answer = node.run(shell, "hold")
    assert (answer.returncode, "@refused two_manifests" in answer.stdout) == (3, True), answer.stdout
    assert "@changed" not in answer.stdout
    assert (node.home / "manifests/etcd.yaml").exists()


def test_a_manifest_that_cannot_be_rewritten_is_refused_before_the_data_is_moved(node: Node, shell: list[str]) -> None:
    text = node.read("manifests/etcd.yaml").replace("    - --initial-cluster=", "    - --name=x --initial-cluster=")
    (node.home / "manifests/etcd.yaml").write_text(text, encoding="utf-8")
    answer = node.run(shell, "start")
    assert (answer.returncode, "@refused manifest" in answer.stdout) == (3, True), answer.stdout
    assert node.read("etcd/member/snap/db") == "old"


@pytest.mark.needs("kill")
@pytest.mark.parametrize("quote", ['"', "'"])
def test_quoted_arguments_stay_quoted(node: Node, shell: list[str], quote: str) -> None:
    lines = node.read("manifests/etcd.yaml").splitlines()
    text = "".join(
        line.replace("- --i", f"- {quote}--i") + (quote if "--initial" in line else "") + "\n" for line in lines
    )
    (node.home / "manifests/etcd.yaml").write_text(text, encoding="utf-8")
    assert node.run(shell, "start").returncode == 0
    after = node.read("manifests/etcd.yaml").splitlines()
    assert f"    - {quote}--initial-cluster={FULL}{quote}" in after
    assert f"    - {quote}--initial-cluster-state=existing{quote}" in after


def test_nothing_is_started_where_the_mark_or_the_manifest_cannot_be_written(node: Node, shell: list[str]) -> None:
    chown = node.home / "bin" / "chown"
    chown.write_text("#!/bin/sh\nexit 1\n", encoding="utf-8")
    chown.chmod(0o755)
    answer = node.run(shell, "start")
    assert (answer.returncode, "@done" in answer.stdout) == (4, False), answer.stdout
    assert list((node.home / "manifests").iterdir()) == []
    assert not (node.home / "pid").exists()


def test_an_api_server_that_is_not_named_is_left_alone(node: Node, shell: list[str]) -> None:
    assert node.run(shell, "hold", APISERVER_MANIFEST="").returncode == 0
    assert (node.home / "manifests/kube-apiserver.yaml").exists()
    assert [p.name for p in (node.home / "kuberevive-held").iterdir()] == ["etcd.yaml"]


def test_an_etcd_that_knows_its_data_by_another_path_is_ended(node: Node, shell: list[str]) -> None:
    """Who moved the data to another disk changed the hostPath alone. One that lived on would write after the note."""
    (node.home / "in-its-pod").symlink_to(node.home / "etcd")
    arguments = ["-c", "read -r _", f"--data-dir={node.home}/in-its-pod"]
    with subprocess.Popen([str(node.home / "bin/etcd"), *arguments], stdin=subprocess.PIPE) as etcd:
        answer = node.run(shell, "hold", WHY="rogue it is a cluster of its own")
        ended = etcd.poll() is not None
        etcd.kill()
    assert (answer.returncode, ended) == (0, True), answer.stdout + answer.stderr
    assert "@did stopped etcd" in answer.stdout


@pytest.mark.needs("kill")
def test_of_a_manifest_behind_links_mode_and_disk_are_its_own(node: Node, shell: list[str]) -> None:
    """A link has mode 777, and is on another disk than what it leads to."""
    real = node.home / "etcd.yaml"
    (node.home / "manifests/etcd.yaml").rename(real)
    (node.home / "manifests/etcd.yaml").symlink_to(real)
    (node.home / "manifests").rename(node.home / "other")
    (node.home / "manifests").symlink_to("other")
    stat = node.home / "bin" / "stat"
    stat.write_text(
        '#!/bin/sh\ncase $* in "-c %d "*) [ ! -L "$3" ] || exec echo link ;; esac\nexec /usr/bin/stat "$@"\n'
    )
    stat.chmod(0o755)
    assert node.run(shell, "start").returncode == 0
    assert f"--initial-cluster={FULL}" in real.read_text(encoding="utf-8")
    assert real.stat().st_mode & 0o777 == 0o600
