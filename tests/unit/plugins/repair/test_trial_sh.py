"""The trial of a snapshot works on a disk with noexec, and above the default quota of etcd."""

from __future__ import annotations

import os
import subprocess

import pytest
from builders.small_steps import Machine

TRY = """
KR_TEST_DIR={root}/data KR_BIN_PLACES='{places}'
kr_make_bin
cp {root}/bin/etcdutl "$KR_TEST_DIR/bin/"
kr_find_restorer && kr_value tool "$KR_RESTORES"
kr_remove_test "$KR_TEST_DIR" 2>/dev/null
"""


@pytest.fixture
def machine(tmp_path, shell):
    if subprocess.run(["unshare", "-rm", "true"], capture_output=True, check=False).returncode:
        pytest.skip("needs a mount namespace")
    for name in ("data", "closed", "open"):
        (tmp_path / name).mkdir()
    mounts = f'for at in data closed; do mount -t tmpfs -o noexec,size=1g none {tmp_path}/$at || exit; done; exec "$@"'
    made = Machine(tmp_path, ["unshare", "-rm", "sh", "-c", mounts, "sh", *shell])
    made.program("etcdutl", "echo --skip-hash-check")
    return made


def tried(machine, *names):
    text = TRY.format(root=machine.root, places=" ".join(f"{machine.root}/{name}" for name in names))
    return machine.run("backup_work.sh", text, do="end", place=machine.root / "place")


def test_the_programs_run_on_another_disk_and_are_removed_there(machine):
    assert tried(machine, "missing", "closed", "open").values["tool"] == "etcdutl"
    assert not list((machine.root / "open").iterdir())


def test_without_such_a_disk_the_refusal_names_noexec(machine):
    assert "a mount without noexec" in tried(machine, "closed").refused[1]


def test_the_quota_of_the_trial_exceeds_its_snapshot(tmp_path, shell):
    machine, snapshot = Machine(tmp_path, shell), tmp_path / "snapshot.db"
    snapshot.touch()
    os.truncate(snapshot, 8 << 30)
    (tmp_path / "trial").mkdir()
    for name in ("nsenter", "mount", "chroot", "ip"):
        machine.program(name, "exit 1")
    passed = ("room", "limit", "find_restorer", "restore_file", "restored_status")
    skipped = "".join(f"kr_{name}() {{ :; }}\n" for name in passed) + "kr_wait_on() { wait; }"
    machine.program("unshare", f'echo "$* " >{tmp_path}/flags')
    (tmp_path / "keeper").write_text(f"{os.getpid()}\n")
    answer = machine.run("backup_test_restore.sh", skipped, do="etcd", place=tmp_path, file=snapshot)
    assert "etcd does not start" in answer.failure
    assert f"--quota-backend-bytes {10 << 30} " in (tmp_path / "flags").read_text()
