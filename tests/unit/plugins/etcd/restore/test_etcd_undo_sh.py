"""What a restored quorum has left on a node comes back, in the three shells, and what is there today is kept."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from builders.etcd_node import MANIFEST, Node, etcd_node

pytestmark = pytest.mark.needs("root", "kill")

UNDO = {"script": "etcd_undo.sh", "ID": "try"}
RESTORING = "restoring try etcd is to be restored from the data on m1"


@pytest.fixture
def node(tmp_path: Path) -> Iterator[Node]:
    with etcd_node(tmp_path, MANIFEST) as made:
        yield made


def replaced(node: Node, shell: list[str], why: str) -> None:
    """Held for the restore, and then started as a new member."""
    assert node.run(shell, "hold", WHY=why).returncode == 0
    (node.home / "kubelet").write_text("inactive\n", encoding="utf-8")  # its start reads the manifest, not each change
    started = node.run(shell, "start")
    assert started.returncode == 0, started.stdout + started.stderr
    (node.home / "etcd/member/snap").mkdir(parents=True)
    (node.home / "etcd/member/snap/db").write_text("new", encoding="utf-8")
    assert node.run(shell, "finish").returncode == 0


def test_the_earlier_data_returns_and_that_of_today_is_kept(node: Node, shell: list[str]) -> None:
    replaced(node, shell, RESTORING)
    found = node.run(shell, "find", **UNDO)
    assert f"@value judged {RESTORING}" in found.stdout, found.stdout + found.stderr
    assert "@changed" not in found.stdout
    assert "@refused not_held" in node.run(shell, "return", **UNDO).stdout
    assert node.run(shell, "hold", WHY=RESTORING).returncode == 0
    for changed in (True, False):  # one that was cut off is repeated
        answer = node.run(shell, "return", **UNDO)
        assert (answer.returncode, "@changed" in answer.stdout) == (0, changed), answer.stdout + answer.stderr
        assert node.read("etcd/member/snap/db") == "old"
    assert [p.read_text() for p in (node.home / "vault").glob("**/db")] == ["new"]
    assert node.run(shell, "release").returncode == 0
    assert (node.home / "manifests/etcd.yaml").exists()


def test_a_member_that_was_lost_before_is_lost_again(node: Node, shell: list[str]) -> None:
    (node.home / "etcd/member/snap/db").unlink()
    (node.home / "etcd/member/snap").rmdir()
    (node.home / "etcd/member").rmdir()
    replaced(node, shell, "empty it has no data")
    assert node.run(shell, "hold", WHY=RESTORING).returncode == 0
    answer = node.run(shell, "return", **UNDO)
    assert answer.returncode == 0, answer.stdout + answer.stderr
    assert not (node.home / "etcd/member").exists()
    assert node.read("kuberevive-held/etcd-why").startswith("empty 0 0 ")
    assert [p.read_text() for p in (node.home / "vault").glob("**/db")] == ["new"]


def test_without_the_earlier_data_nothing_is_moved(node: Node, shell: list[str]) -> None:
    assert "@refused no_record there is no record" in node.run(shell, "find", **UNDO).stdout
    replaced(node, shell, RESTORING)
    kept = node.home / f"vault/try/files{node.home}/etcd/member"
    kept.rename(node.home / "elsewhere")
    assert node.run(shell, "hold", WHY=RESTORING).returncode == 0
    for do in ("find", "return"):
        answer = node.run(shell, do, **UNDO)
        assert (answer.returncode, f"@refused missing {kept} does not exist" in answer.stdout) == (3, True)
    assert node.read("etcd/member/snap/db") == "new"
