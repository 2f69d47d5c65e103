"""The commands of docs/backup.md on a terminal, on recorded nodes."""

from __future__ import annotations

import os
import sys
from pathlib import Path

import pexpect
import pytest
from builders.replayed import replayed

ROOT = Path(__file__).resolve().parents[2]


def kuberevive(home, *words):
    env = {"PATH": os.environ["PATH"], "HOME": str(home), "PYTHONPATH": f"{ROOT}/src:{ROOT}/collections"}
    return pexpect.spawn(sys.executable, ["-m", "kuberevive", *words], cwd=home, env=env, timeout=300, encoding="utf-8")


def test_the_list_needs_no_inventory_and_warns_of_nothing(tmp_path):
    command = kuberevive(tmp_path, "list-backups")
    assert (command.read().strip(), command.wait()) == (f"There is no backup in {tmp_path}/kuberevive-backups.", 0)


@pytest.mark.release
def test_the_question_is_asked_although_no_other_repair_is_due(tmp_path):
    hosts = replayed(tmp_path, "echo @done", "healthy")
    node, line = tmp_path / "nodes/w1.txt", "val\thostname\tw1\n"
    node.write_text(
        node.read_text().replace(line, f"{line}val\tunfinished\t/run/kuberevive/r1/unfinished-rebuild\n", 1)
    )
    command = kuberevive(tmp_path, "recover", "-i", str(hosts))
    assert command.expect_exact(["This needs your consent: node.rebuild=w1", pexpect.EOF]) == 0, command.before
    command.sendline("no")
    command.expect_exact("Wait for what is still starting")  # the recorded leases are old by now
    command.sendline("n")
    assert ("Nothing was changed" in command.read(), command.wait()) == (True, 2)
