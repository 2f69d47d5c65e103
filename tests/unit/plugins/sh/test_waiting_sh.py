"""Long work goes on while it makes progress, and ends soon after that stops."""

import subprocess
import sys

import pytest
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer

# A clock that goes on by one second with each look at it.
CLOCK = "kr_tick() { KR_TICK=$((${KR_TICK:-0} + 1)); }\nkr_between_polls() { :; }\n"
SHOWN = 'kr_progress() { kr_note "$*"; }\n'


def run(shell, place, words) -> Answer:
    return Machine(place, shell).run("journal.sh", f"{words}\nexit 0")


def test_a_wait_lasts_as_long_as_the_gauge_rises(shell, tmp_path):
    gauge = "kr_rises() { KR_DONE=$((KR_TICK < 20 ? KR_TICK : 3)); }"
    answer = run(
        shell, tmp_path, f'{CLOCK}{SHOWN}{gauge}\nkr_wait_on kr_rises 99 5 "a copy" false; kr_note "$? $KR_TICK"'
    )
    assert answer.lines[-3:] == ["19 99 a copy", "waited 5 s for: a copy", "1 24"]


def test_a_program_that_begins_again_and_again_makes_no_progress(shell, tmp_path):
    gauge = "kr_loops() { KR_DONE=$((KR_TICK % 4)); }"
    answer = run(shell, tmp_path, f'{CLOCK}{gauge}\nkr_wait_on kr_loops 9 5 etcd false; kr_note "$KR_TICK"')
    assert answer.lines == ["waited 5 s for: etcd", "8"]


def test_the_factor_scales_waits_and_limits(shell, tmp_path):
    machine = Machine(tmp_path, shell)
    machine.program("timeout", 'echo "@did $*"')
    words = (
        f'{CLOCK}KR_FACTOR=3\nkr_wait 5 it false\n[ "$(command -v timeout)" != timeout ] || '
        f'timeout() {{ echo "@did $*"; }}'
    )
    assert machine.run("journal.sh", f"{words}\nkr_limit 7 a b; exit 0").lines == ["waited 15 s for: it", "21 a b"]


def test_a_command_that_moves_data_outlasts_the_time_for_a_stall(shell, tmp_path):
    """Each round is a new process; all of them take three times as long as the command may stall."""
    slow = (
        f"kr_slow() {{ for _ in $(seq 30); do head -c 100000 /dev/zero >{tmp_path}/f; sleep 0.2; done; "
        f"echo whole; return 5; }}"
    )
    answer = run(shell, tmp_path, f'KR_STALL=2\n{slow}\nkr_x=$(kr_bulk copy 1 kr_slow); kr_note "$? $kr_x"')
    assert answer.lines == ["5 whole"]


def test_a_command_that_stalls_is_ended_with_all_its_processes(shell, tmp_path):
    stuck = "kr_stuck() { echo some; sleep 600 | cat; }"
    words = f'KR_STALL=1\n{stuck}\nkr_x=$(kr_bulk copy 1 kr_stuck); kr_note "$(kr_stalled "$?")"'
    assert run(shell, tmp_path, words).lines == ["it made no progress for 1 s"]


def test_a_stalled_command_cannot_succeed_while_its_processes_are_killed(shell, tmp_path):
    slow_kill = 'kill() { kr_s=$1; shift; for kr_p; do command kill "$kr_s" "$kr_p"; sleep 0.2; done; }'
    words = f'KR_STALL=1\n{slow_kill}\nkr_stuck() {{ sleep 600; :; }}\nkr_bulk copy 1 kr_stuck; kr_note "$?"'
    assert run(shell, tmp_path, words).lines == ["124"]


def test_a_command_that_is_killed_by_somebody_else_has_not_stalled(shell, tmp_path):
    words = """kr_bulk copy 1 sh -c 'kill -KILL $$'; kr_note "$?" """
    assert run(shell, tmp_path, words).lines == ["137"]


@pytest.mark.parametrize("has_openssl", [True, False])
def test_sums_are_what_sha256sum_checks(shell, tmp_path, has_openssl):
    (tmp_path / "member" / "snap").mkdir(parents=True)
    for name in ("snap/db", "snap/a b", "0.tmp"):
        (tmp_path / "member" / name).write_text(name)
    without = "" if has_openssl else 'kr_have() { [ "$1" != openssl ]; }\n'
    words = f"{without}kr_sums {tmp_path}/member >{tmp_path}/sums && cd {tmp_path}/member && sha256sum -c ../sums"
    assert sorted(run(shell, tmp_path, words).rest) == ["./snap/a b: OK", "./snap/db: OK"]


def test_a_busy_thread_is_no_stall_and_no_progress(shell, tmp_path):
    """As etcdutl, while it reads a mapped file. The guard's limit must not start anew for it."""
    spin = "import threading, time; end = time.monotonic() + 5\\ndef spin():\\n while time.monotonic() < end: pass"
    busy = f"""{sys.executable} -c 'exec("{spin}"); threading.Thread(target=spin).start()'"""
    words = f"KR_STALL=1\nkr_progress() {{ echo x >>{tmp_path}/told; }}\nkr_still() {{ KR_DONE=7; }}"
    assert run(shell, tmp_path, f'{words}\nkr_bulk_on kr_still read 9 {busy}; kr_note "$?"').lines == ["0"]
    assert (tmp_path / "told").read_text() == "x\n"


def test_the_progress_of_a_member_is_its_largest_database_and_its_memory(shell, tmp_path):
    snap = tmp_path / "member" / "snap"
    snap.mkdir(parents=True)
    for name, size in (("db", 20480), ("tmp123", 3 << 30)):
        with (snap / name).open("wb") as file:
            file.truncate(size)
    holds = "held = b'x' * (100 << 20); print(flush=True); input()"
    with subprocess.Popen([sys.executable, "-c", holds], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as etcd:
        etcd.stdout.readline()
        own = f"kr_own_process() {{ echo {etcd.pid}; }}"
        values = Machine(tmp_path, shell).run("etcd_progress.sh", own, data_dir=tmp_path).values
        etcd.communicate(b"\n")
    assert (int(values["stored"]), int(values["pid"])) == (3 << 30, etcd.pid)
    assert int(values["loaded"]) in (96 << 20, 112 << 20)


def test_the_clean_up_of_a_step_runs_only_at_its_end(shell, tmp_path):
    """A subshell of bash that gets TERM right after its start runs the trap on EXIT of its parent."""
    traps = f"trap 'echo cleaned >>{tmp_path}/trap' EXIT; kr_trap_signals"
    answer = run(shell, tmp_path, f"{traps}\nfor _ in $(seq 300); do kr_bulk quick 1 :; done")
    assert ((tmp_path / "trap").read_text(), answer.rest) == ("cleaned\n", [])
