"""The hooks for NUT and apcupsd. `kuberevive` and `shutdown` are stubs, which come first in PATH."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import time
from pathlib import Path

import pytest
from builders.nut import low_battery, stubbed

HOOKS = Path(__file__).resolve().parents[2] / "extras/ups"
_CALL = "kuberevive shutdown --within {} --yes -i {}"


def run(folder, *argv, code=0, seconds=0):
    env = stubbed(folder, f"sleep {seconds}; exit {code}")
    began = time.monotonic()
    with subprocess.Popen([HOOKS / argv[0], *argv[1:]], env=env, start_new_session=True) as hook:
        hook.wait(100)
    if seconds:
        os.killpg(hook.pid, signal.SIGKILL)
    return hook.returncode, (folder / "calls").read_text().splitlines(), time.monotonic() - began


@pytest.mark.parametrize("trouble", [{"code": 2}, {"code": 127}, {"seconds": 600}])
def test_after_a_failure_this_machine_halts_at_the_deadline(tmp_path, trouble):
    _, calls, took = run(tmp_path, "kuberevive-ups", "2s", "-i", "my hosts", **trouble)
    assert (calls, took >= 2) == ([_CALL.format("2s", "my hosts"), "shutdown -h now"], True)


@pytest.mark.parametrize("words", [["120s", "--check"], ["2m", "-i", "a", "-C"], ["120", "--help"], [], ["-h"], ["1h"]])
def test_a_trial_by_hand_halts_nothing(tmp_path, words):
    _, calls, _ = run(tmp_path, "kuberevive-ups", *words)
    assert [call for call in calls if "--yes" in call or call.startswith("shutdown")] == []


def test_apcupsd_is_told_that_the_halt_is_under_way(tmp_path):
    code, calls, _ = run(tmp_path, "doshutdown", "ups1", "1", "0")
    assert (code, calls) == (99, [_CALL.format("120s", "/etc/kuberevive/hosts.ini"), "shutdown -h now"])


@pytest.mark.skipif(not shutil.which("/lib/nut/upsmon") or os.geteuid() != 0, reason="needs NUT and root")
def test_a_low_battery_makes_upsmon_stop_the_cluster_and_then_halt(tmp_path):
    low_battery(tmp_path, stubbed(tmp_path, "exit 0"), "120s -i hosts.ini")
    assert (tmp_path / "calls").read_text().splitlines() == [_CALL.format("120s", "hosts.ini"), "shutdown -h now"]
