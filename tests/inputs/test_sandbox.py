"""A run survives the filter of system calls in the unit of scheduled jobs, even where a forbidden call kills."""

import json
import os
import re
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from builders.replayed import replayed

ROOT = Path(__file__).resolve().parents[2]
UNIT = (ROOT / "roles/scheduled_renewal/templates/kuberevive-run@.service.j2").read_text(encoding="utf-8")
SANDBOX = [sys.executable, "-m", "builders.sandbox", *re.findall(r"(?m)^SystemCallFilter=(.*)", UNIT)]
pytestmark = pytest.mark.needs("systemd-analyze")


def in_sandbox(*argv):
    env = {**os.environ, "PYTHONPATH": str(ROOT / "tests")}
    return subprocess.run(
        [*SANDBOX, *argv], cwd=ROOT, env=env, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )


def test_the_sandbox_kills_for_a_forbidden_call():
    reads_clock = "import ctypes; ctypes.CDLL(None).adjtimex(ctypes.create_string_buffer(512))"
    assert in_sandbox(sys.executable, "-c", reads_clock).returncode == -signal.SIGSYS


@pytest.mark.parametrize(("playbook", "skew"), [("diagnose", 0), ("diagnose", 7200), ("check_reboot", 0)])
def test_a_run_writes_its_report(tmp_path, playbook, skew):
    hosts = replayed(tmp_path, "echo @done", clock=f"{skew} seconds")
    command = Path(sys.executable).with_name("ansible-playbook")
    done = in_sandbox(command, "-i", hosts, f"playbooks/{playbook}.yml", "-e", f"kuberevive_report_dir={tmp_path}")
    assert done.returncode == 2, done.stdout + done.stderr
    codes = {finding["code"] for finding in json.loads((tmp_path / "report.json").read_text())["findings"]}
    assert ("host.clock_wrong" in codes) == bool(skew)
