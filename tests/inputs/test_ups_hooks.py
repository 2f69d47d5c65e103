"""The hooks for NUT and apcupsd. `kuberevive`, `ssh`, `systemd-run` and all that powers off are stubs."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import time
from contextlib import suppress
from types import SimpleNamespace

import pytest
from builders.nut import low_battery, stubbed
from builders.probe_functions import tool

_CALL = "kuberevive shutdown --within {} --yes -i {}"
_NODES = "# workers\nroot@w1\r\n\n-p 2222 ops@m1 # the master\n"


def run(folder, *argv, kuberevive="exit 0", nodes=_NODES, systemd_run="", **more):
    env = stubbed(folder, kuberevive, nodes) | more
    if systemd_run:
        tool(folder / "bin", "systemd-run", systemd_run)
    began = time.monotonic()
    with subprocess.Popen([folder / "bin" / argv[0], *argv[1:]], env=env, start_new_session=True) as hook:
        hook.wait(100)
    took = time.monotonic() - began
    with suppress(ProcessLookupError):
        os.killpg(hook.pid, signal.SIGKILL)
    logged = (folder / "syslog").read_text() if (folder / "syslog").exists() else ""
    calls = (folder / "calls").read_text().splitlines()
    return SimpleNamespace(code=hook.returncode, calls=calls, took=took, logged=logged)


def test_a_shutdown_that_succeeds_runs_in_its_own_unit_and_needs_no_fallback(tmp_path):
    done = run(tmp_path, "kuberevive-ups", "2m", "-i", "my hosts")
    assert done.calls == [_CALL.format("2m", "my hosts"), "shutdown -h now"]
    assert "--wait" not in (tmp_path / "unit").read_text()


def test_if_systemd_refuses_the_unit_the_hook_does_the_work_itself(tmp_path):
    done = run(tmp_path, "kuberevive-ups", "2m", "-i", "hosts", systemd_run="exit 1")
    assert done.calls == [_CALL.format("2m", "hosts"), "shutdown -h now"]
    assert "has not started a unit" in done.logged


@pytest.mark.parametrize("kuberevive", [None, "exit 2", "sleep 600"], ids=["not found", "refuses", "hangs"])
def test_after_a_failure_the_other_nodes_get_a_plain_poweroff_and_this_machine_halts_at_the_deadline(
    tmp_path, kuberevive
):
    nodes = f"root@dead\nroot@begun\nroot@own\n{_NODES}"
    done = run(tmp_path, "kuberevive-ups", "10s", "-i", "hosts", kuberevive=kuberevive, nodes=nodes)
    assert {call for call in done.calls if call.startswith("poweroff")} == {"poweroff m1", "poweroff w1"}
    assert done.calls[-1] == "shutdown -h now"
    assert done.took >= 10
    assert "plain poweroff" in done.logged


def test_only_running_steps_with_a_deadline_spare_a_node_the_plain_poweroff(tmp_path):
    done = run(tmp_path, "kuberevive-ups", "3s", kuberevive="exit 2", nodes="begun\nplanned\nkilled\nunstarted\n")
    assert {call.split()[1] for call in done.calls if call.startswith("poweroff")} == {"planned", "killed", "unstarted"}


@pytest.mark.parametrize(
    "word", ["-Cv", "-DC", "-vCD", "-check", "--Check", "\N{EN DASH}check", "--dry-run", "--version"]
)
def test_a_check_in_another_spelling_powers_nothing_off_although_it_fails(tmp_path, word):
    calls = run(tmp_path, "kuberevive-ups", "1s", "-i", "hosts", word, kuberevive="exit 2").calls
    assert calls == [f"kuberevive shutdown --within 1s -i hosts {word}"]


@pytest.mark.parametrize("words", [["-i", "/check"], ["-vi/etc/Cluster"], ["-u", "check"], ["--user=check"]])
def test_a_value_is_not_taken_for_a_check(tmp_path, words):
    assert run(tmp_path, "kuberevive-ups", "2m", *words).calls[-1] == "shutdown -h now"


@pytest.mark.parametrize(
    ("site", "logged"),
    [
        ({}, "the check has passed"),
        ({"kuberevive": None}, "kuberevive is not in"),
        ({"kuberevive": '[ -n "$SSH_AUTH_SOCK" ]', "SSH_AUTH_SOCK": "agent"}, "FAILED"),
        ({"kuberevive": '[ "$PWD" != / ]'}, "FAILED"),
        ({"nodes": "# none\n"}, "lists no node"),
        ({"nodes": "root@dead\nroot@w1\n"}, "root@dead, a line of"),
        ({"systemd_run": "exit 1"}, "not passed in a unit"),
    ],
    ids=["sound", "the caller's PATH", "the caller's agent", "a relative path", "no nodes", "no login", "no unit"],
)
def test_a_check_fails_where_the_daemon_would(tmp_path, site, logged):
    done = run(tmp_path, "kuberevive-ups", "120s", "-i", "hosts", "--check", **site)
    assert done.code == (2 if site else 0)
    assert logged in done.logged
    assert [call for call in done.calls if "--check" not in call] == []


@pytest.mark.parametrize("words", [["2m", "-i", "a", "-C"], ["120", "--help"], [], ["-h"], ["1h"], ["08m"]])
def test_a_trial_by_hand_halts_nothing(tmp_path, words):
    calls = run(tmp_path, "kuberevive-ups", *words).calls
    assert [call for call in calls if "--yes" in call or not call.startswith("kuberevive")] == []


def test_apcupsd_is_told_that_the_halt_is_under_way(tmp_path):
    done = run(tmp_path, "doshutdown", "ups1", "1", "0")
    assert (done.code, done.calls) == (99, [_CALL.format("120s", "/etc/kuberevive/hosts.ini"), "shutdown -h now"])


def test_apcupsd_does_not_halt_after_a_rehearsal_that_fails(tmp_path):
    env = stubbed(tmp_path, "exit 2")
    text = (tmp_path / "bin/doshutdown").read_text().replace("hosts.ini", "hosts.ini --check")
    assert subprocess.run(["sh", "-c", text], env=env, check=False).returncode == 99
    assert "--check" in (tmp_path / "calls").read_text()


@pytest.mark.skipif(not shutil.which("/lib/nut/upsmon") or os.geteuid() != 0, reason="needs NUT and root")
@pytest.mark.parametrize(
    ("option", "calls"),
    [
        ("", [_CALL.format("120s", "hosts.ini"), "shutdown -h now"]),
        ("--check", ["kuberevive shutdown --within 120s -i hosts.ini --check"]),
    ],
)
def test_a_low_battery_makes_upsmon_call_the_hook(tmp_path, option, calls):
    low_battery(tmp_path, stubbed(tmp_path, "exit 0", _NODES), f"120s -i hosts.ini {option}")
    assert (tmp_path / "calls").read_text().splitlines() == calls
