"""Of two concurrent changes to a master's control plane, the second waits for the first and then changes nothing."""

from __future__ import annotations

import os
import signal
import subprocess
import time
from pathlib import Path

import pytest
from builders.confined import confined
from builders.sh_files import OF_STEPS, sh_text

# certs_renew.sh has a test of its own, with what a killed run left at work.
SCRIPTS = {
    "address_move.sh": "KR_ARG_DO=move KR_ARG_MANIFEST=@/x",
    "component_restart.sh": "KR_ARG_COMPONENTS=kube-apiserver",
    "apiserver_manifest.sh": "KR_ARG_FILE=@/x KR_ARG_NEW_SHA256=0",
    "encryption_config.sh": "KR_ARG_FILE=@/x KR_ARG_CONTENT=eA==",
    "etcd_restore.sh": "KR_ARG_DATA_DIR=@/held",
    "etcd_member.sh": "KR_ARG_DO=hold KR_ARG_HELD_DIR=@/held KR_ARG_MANIFEST=@/x KR_ARG_APISERVER_MANIFEST=",
    "etcd_quota.sh": "KR_ARG_MANIFEST=@/x KR_ARG_QUOTA=1",
    "etcd_data_owner.sh": "KR_ARG_DATA_DIR=@/held KR_ARG_USER=root",
    "etcd_undo.sh": "KR_ARG_DO=return KR_ARG_ID=r",
    "file_put.sh": "KR_ARG_READER=static_pod KR_ARG_PATH=@/x",
    "machine_put.sh": "KR_ARG_DO=put",
    "run_undo.sh": "KR_ARG_DO=undo KR_ARG_ID=r KR_ARG_BACK=@/x",
}


TAKING = {path.name for path in OF_STEPS if "kr_alone control_plane 300" in path.read_text()}


def test_they_take_the_lock() -> None:
    assert {*SCRIPTS, "certs_renew.sh"} <= TAKING


@pytest.mark.parametrize("script", sorted(TAKING - {"certs_renew.sh"}))
def test_while_another_run_is_at_a_control_plane_nothing_of_it_is_changed(
    script: str, shell: list[str], tmp_path: Path
) -> None:
    (tmp_path / "x").write_text("as it was")
    (tmp_path / "run").mkdir()
    lock = ["flock", "-o", f"{tmp_path}/run/control_plane.lock", "sh", "-c", f"touch {tmp_path}/taken; exec sleep 30"]
    parts = [sh_text(name) for name in ("lib.sh", script)]
    head = f"KR_RUN=r KR_STEP=s {SCRIPTS.get(script, '').replace('@', str(tmp_path))}"
    text = confined("\n".join([head, *parts]).replace("control_plane 300", "control_plane 1"), tmp_path)
    with subprocess.Popen(lock, start_new_session=True) as other:
        while not (tmp_path / "taken").exists():
            time.sleep(0.05)
        done = subprocess.run([*shell, "-s"], input=text, capture_output=True, text=True, check=False, timeout=30)
        os.killpg(other.pid, signal.SIGKILL)
    assert "\n@refused busy another run is making the same repair on this node" in done.stdout, done
    assert (done.returncode, "@changed" in done.stdout) == (3, False)
    assert (tmp_path / "x").read_text() == "as it was"
    assert not (tmp_path / "held").exists()
