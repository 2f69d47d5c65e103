"""The command check-reboot, and the example that uses it as a gate, on recorded nodes after a power loss."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

from builders.ansible_playbook import ansible_playbook
from builders.replayed import replayed

ROOT = Path(__file__).resolve().parents[2]
SOURCES = f"{ROOT}/src:{ROOT}/collections"


def test_the_command_answers_for_its_limit_and_repairs_nothing(tmp_path):
    hosts = replayed(tmp_path, f"touch {tmp_path}/repaired")
    argv = [sys.executable, "-m", "kuberevive", "check-reboot", "-i", str(hosts), "--limit", "m2", "--json"]
    env = {"PATH": os.environ["PATH"], "HOME": str(tmp_path), "PWD": str(tmp_path), "PYTHONPATH": SOURCES}
    done = subprocess.run(argv, cwd=tmp_path, env=env, input="", capture_output=True, text=True, check=False)
    answer = json.loads(done.stdout)
    reboot = answer["reboot"]
    assert (done.returncode, answer["exit_code"], answer["errors"]) == (2, 2, [])
    assert [(each["name"], each["state"]) for each in reboot["nodes"]] == [("m2", "would_not_come_back")]
    assert (reboot["cluster"], reboot["quorum"]["state"]) == (None, "could_not_tell")
    assert f"\n{reboot['nodes'][0]['line']}\netcd quorum: could not tell" in done.stderr
    assert 'id="answers"' in (tmp_path / "report.html").read_text()
    assert not (tmp_path / "repaired").exists()


def test_the_example_stops_before_the_first_reboot(tmp_path):
    hosts, command = replayed(tmp_path, "echo @done"), tmp_path / "kuberevive"
    command.write_text(f'#!/bin/sh\nPWD={tmp_path} PYTHONPATH={SOURCES} exec {sys.executable} -m kuberevive "$@"\n')
    command.chmod(0o755)
    env = {"PATH": f"{tmp_path}:{os.environ['PATH']}"}
    example = shutil.copy(ROOT / "extras/examples/patch-nodes.yml", tmp_path)  # its reports go beside it
    done = ansible_playbook("-i", str(hosts), example, "--skip-tags", "patch", env=env)
    assert (done.returncode, "m1: would not come back" in done.stdout) == (2, True), done.stdout + done.stderr
    assert ("TASK [Reboot]" in done.stdout, done.stdout.count("PLAY [Patch")) == (False, 1)
