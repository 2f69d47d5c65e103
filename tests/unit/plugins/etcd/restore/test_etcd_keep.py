"""The copies of the members' data before a restore: etcd_keep.sh and file_copy.sh, on three machines."""

from __future__ import annotations

import base64
import gzip
import subprocess
from pathlib import Path
from typing import Any

import pytest
from builders.small_steps import Machine
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd.restore.etcd_keep import keep
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer

FIXTURES = Path(__file__).parents[4] / "fixtures/etcd"
FILES = {
    "snap/db": gzip.decompress((FIXTURES / "snapshot.db.gz").read_bytes()),
    "wal/0-0.wal": gzip.decompress((FIXTURES / "3.6.wal.gz").read_bytes()),
    "snap/a b.snap": b"a password",
    "snap/empty": b"",
}


class Masters(Work):
    """m2 has data. full: those without room."""

    def __init__(self, root: Path, shell: list[str], full: str) -> None:
        self.host, self.root = "m1", root
        self.pieces: list[bytes] = []
        self.machines = {}
        for name in ("m1", "m2", "m3"):
            (root / name).mkdir()
            self.machines[name] = Machine(root / name, shell)
            self.machines[name].program("df", f"echo; echo disk 9000000 1 {1800000 if name in full else 8000000} 9% /")
        for name, content in FILES.items():
            (root / "member" / name).parent.mkdir(parents=True, exist_ok=True)
            (root / "member" / name).write_bytes(content)

    def pipe(self, script: str, args: dict[str, Any], limit: int = 0, at: str = "", feed: Any = None) -> Answer:
        answer = self.machines[at].run(script, feed=feed, **{**args, "sums": "\n".join(args.get("sums", ()))})
        self.pieces.append(base64.b64decode(answer.values.get("piece", "")))
        return answer

    def kept(self) -> tuple[list[Path], str]:
        """The copies, and the last line for the operator."""
        parts = list(keep(self, "m2", str(self.root), ["m3", "m1"]))
        assert not any(part.failed for part in parts)
        assert {name: (self.root / "member" / name).read_bytes() for name in FILES} == FILES
        return list(self.root.glob("*/*/run1/etcd-copy/*")), parts[-1].lines[-1]


@pytest.mark.needs("openssl")
@pytest.mark.parametrize(("full", "place"), [("", "m2"), ("m2", "m3"), ("m2 m3", "m1")])
def test_it_is_copied_to_the_first_node_with_room(shell: list[str], tmp_path: Path, full: str, place: str) -> None:
    masters = Masters(tmp_path, shell, full)
    (copy,), line = masters.kept()
    assert copy.is_relative_to(tmp_path / place)
    assert {name: (copy / name).read_bytes() for name in FILES} == FILES
    assert subprocess.check_output(["sha256sum", "-c", "SHA256SUMS"], cwd=copy).count(b"OK") == len(FILES)
    for text in (line, (copy / "README").read_text()):
        assert "revision 61 (by the pages of snap/db), term 2, commit index 204, last index 204" in text
    assert b"a password" not in b"".join(masters.pieces), "-vvv prints them"


@pytest.mark.parametrize("openssl", ["echo other bytes", "exit 1"])
def test_a_damaged_copy_is_none(shell: list[str], tmp_path: Path, openssl: str) -> None:
    masters = Masters(tmp_path, shell, "m1 m2")
    masters.machines["m3"].program("openssl", openssl)
    assert masters.kept() == ([], "no other node could take a copy: the etcd data of m2 is only kept on its own disk")


def test_a_node_cannot_choose_where_another_one_writes() -> None:
    work = Work(lambda script, args, host: f"@value files {'0' * 64} 1 ./../../etc/passwd\t\n@done")
    list(keep(work, "m2", "/var/lib/etcd", ["m1"]))
    assert work.asked == [("etcd_keep", "m2")]


def test_a_disk_that_hangs_does_not_stop_the_restore() -> None:
    (part,) = keep(Work(lambda script, args, host: "@late it hangs"), "m2", "/var/lib/etcd", ["m1"])
    assert (part.failed, "could not be copied" in part.lines[0]) == ("", True)
