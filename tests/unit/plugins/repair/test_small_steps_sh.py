"""Tests small repairs in all shells: freeing space, a runtime's config, a fresh snapshot, the limit of settling."""

from __future__ import annotations

import hashlib
import os
import shlex
import subprocess
import time
from pathlib import Path

import pytest
from builders.confined import confined
from builders.putting import sent_by
from builders.sh_files import sh_text


def run(shell: list[str], place: Path, scripts: str, output: str = "", **args: str) -> subprocess.CompletedProcess[str]:
    """The scripts, with said between the first of them and the others; the vault is below place."""
    lines = ["KR_RUN=run1", "KR_STEP=try", *(f"KR_ARG_{k.upper()}={shlex.quote(v)}" for k, v in args.items())]
    first, *others = [sh_text(name) for name in scripts.split()]
    text = "\n".join([*lines, first, output, *others, "echo @done"])
    text = confined(text, place)
    return subprocess.run([*shell, "-s"], input=text, capture_output=True, text=True, check=False, timeout=60)


def test_audit_logs_are_never_freed_wherever_they_lie(shell: list[str], tmp_path: Path) -> None:
    names = (
        "audit/audit.log.1",
        "kubernetes/kube-apiserver-audit.log",
        "kube-audit.log",
        "k8s-audit.log.1",
        "apiserver/Audit-2026.log.gz",
        "syslog.1",
        "huge.log",
    )
    found = "\n".join(f"900000 0 /var/log/{name}" for name in names)
    stand_ins = f"kr_freeable_roots() {{ echo /var/log; }}\nkr_limit() {{ echo '{found}'; }}\nkr_freeable / 1"
    done = run(shell, tmp_path, "reclaimable.sh", stand_ins)
    freed = [line.split("\t")[3] for line in done.stdout.splitlines() if "\t" in line]
    assert freed == ["/var/log/syslog.1", "/var/log/huge.log"]


@pytest.mark.parametrize("room", [True, False])
def test_a_linked_runtime_config_stays_a_link_and_is_there_until_its_successor_is(
    shell: list[str], tmp_path: Path, room: bool
) -> None:
    real, link = tmp_path / "real.toml", tmp_path / "config.toml"
    real.write_text("")
    link.symlink_to(real)
    stand_ins = f"""systemctl() {{ echo active; }}
    kr_limit() {{ shift; "$@"; }}
    journalctl() {{ :; }}
    chown() {{ {"true" if room else "false"}; }}"""
    args = {"unit": "crio", "path": str(link), "content": "good", "mode": "644", "socket": "", "peer": "m2"}
    done = run(
        shell,
        tmp_path,
        "lib.sh runtime_lib.sh put_guards.sh file_put.sh",
        stand_ins,
        **sent_by("runtime_config", **args),
    )
    assert ("@done" in done.stdout) is room, done
    assert link.readlink() == real
    assert real.read_text() == ("good" if room else "")


@pytest.mark.parametrize(("age", "fresh"), [(60, True), (3600, False), (-3600, False)])
def test_only_a_snapshot_of_the_last_ten_minutes_is_used(
    shell: list[str], tmp_path: Path, age: int, fresh: bool
) -> None:
    snapshot = tmp_path / "vault" / "run0" / "etcd-snapshot.db"
    snapshot.parent.mkdir(parents=True)
    data = b"etcd" * 5120
    snapshot.write_bytes(data + hashlib.sha256(data).digest())
    written = time.time() - age
    os.utime(snapshot, (written, written))
    peer = {f"peer_{word}": "x" for word in ("endpoint", "ca", "cert", "key", "data_dir")}
    done = run(shell, tmp_path, "lib.sh etcd_snapshot.sh", "curl() { return 7; }", **peer)
    assert (f"@value snapshot {snapshot}" in done.stdout) is fresh, done


@pytest.mark.needs("curl")
def test_settling_does_not_mind_a_clock_that_is_set(shell: list[str], tmp_path: Path) -> None:
    (tmp_path / "clock").write_text("0")
    stand_ins = f"""date() {{ echo $(($(cat {tmp_path}/clock) + 1000)) >{tmp_path}/clock; cat {tmp_path}/clock; }}
    sleep() {{ :; }}
    kr_host() {{ :; }}
    kr_get() {{ if [ -e {tmp_path}/asked ]; then echo @code=200; else : >{tmp_path}/asked; fi; }}"""
    args = {"seconds": "60", "healthz": "127.0.0.1:10248", "address": "", "port": "", "canary": "", "leaders": ""}
    done = run(shell, tmp_path, "lib.sh settle.sh", stand_ins, **args)
    assert "@done" in done.stdout, done
    assert "@value waits" not in done.stdout


def test_a_name_is_added_to_the_hosts_file_once(shell: list[str], tmp_path: Path) -> None:
    hosts = tmp_path / "hosts"
    hosts.write_text("127.0.0.1 localhost\n# 10.0.0.9 api.example", encoding="utf-8")  # without an end of the line
    text = (
        sh_text("new_text.sh")
        + sh_text("change_lines.sh")
        + sh_text("hosts_entry.sh").replace("=/etc/hosts", f"={hosts}")
    )
    first, again = (run(shell, tmp_path, "lib.sh", text, name="api.example", address="10.0.0.9") for _ in range(2))
    assert hosts.read_text() == "127.0.0.1 localhost\n# 10.0.0.9 api.example\n10.0.0.9 api.example\n"
    assert ("@changed" in first.stdout, "@done" in again.stdout, "@changed" in again.stdout) == (True, True, False)


def test_a_component_in_back_off_is_started_by_a_new_kubelet(shell: list[str], tmp_path: Path) -> None:
    """After five restarts in ten minutes kubelet waits for longer than a repair does."""
    text = sh_text("component_restart.sh")
    text = text[text.index("kr_await() {") : text.index("\nkr_alone ")]
    stand_ins = """kr_wait() { case $2 in "the kubelet to start"*) return 1 ;; esac; }
    kr_newer() { false; }
    kr_serves() { :; }
    kr_limit() { shift; echo "ran $*"; }"""
    script = f"{stand_ins}\n{text}\nkr_await 'kube-scheduler|5|-'\nkr_await 'x|5|unit'"
    assert "ran systemctl" not in run(shell, tmp_path, "lib.sh", script).stdout, "a lost etcd member may be started"
    done = run(shell, tmp_path, "lib.sh", script, may_reset="yes")
    assert done.stdout.count("ran systemctl restart kubelet") == 1, done
    assert "@did restarted the kubelet to reset the back-off of kube-scheduler" in done.stdout


ASKS = "2027-01-08T12:00:00Z stderr F I0108 12:00:00.1 1 leaderelection.go:254] attempting to acquire leader lease"
ERROR = "2027-01-08T12:00:00Z stderr F E0108 12:00:00.2 1 leaderelection.go:436] error retrieving resource lock: "


@pytest.mark.parametrize(
    ("age", "log", "is_accepted"),
    [
        (4, ASKS, True),
        (4, ASKS.replace("attempting", '"Attempting'), True),
        (1, ASKS, False),
        (4, "Serving securely", False),
        (4, f"{ASKS}\n{ERROR}Unauthorized", False),
        (4, f"{ASKS}\n{ERROR}connection refused", False),
        (9, "Serving securely", True),
        (9, f"{ASKS}\n{ERROR}Unauthorized", False),
    ],
)
def test_a_restarted_controller_is_accepted_once_it_asks_for_its_lease(shell, tmp_path, age, log, is_accepted):
    (tmp_path / "1.log").write_text(f"{log}\n")
    text = sh_text("component_restart.sh")
    stand_ins = f"""date() {{ echo {1000 + age}; }}
    kr_started() {{ echo 1000; }}
    kr_pod_log() {{ KR_LOG={tmp_path}/1.log; }}"""
    script = f"{stand_ins}\n{text[text.index('kr_said() {') : text.index('kr_api_loaded() {')]}"
    done = run(shell, tmp_path, "lib.sh", f"{script}\nkr_accepted kube-scheduler - && echo accepted")
    assert ("accepted" in done.stdout) is is_accepted, done


def test_a_key_gets_its_mode_unless_somebody_was_there_before(shell: list[str], tmp_path: Path) -> None:
    paths = [tmp_path / name for name in ("a.key", "b.key", "gone.key")]
    for path in paths[:2]:
        path.write_text("")
    paths[0].chmod(0o644)
    paths[1].chmod(0o640)
    rows = "\n".join(f"644|600|{path}" for path in paths)
    done = run(shell, tmp_path, "lib.sh key_mode.sh", rows=rows)
    assert [oct(path.stat().st_mode)[-3:] for path in paths[:2]] == ["600", "640"]
    assert done.stdout.splitlines() == ["@changed", f"@did {paths[0]}: mode 600 (was: 644)", "@done"]
    assert run(shell, tmp_path, "lib.sh key_mode.sh", rows=rows).stdout.splitlines() == ["@done"]
