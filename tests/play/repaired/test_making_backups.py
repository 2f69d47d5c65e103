"""Backups that are interrupted, that run at once, and that would not restore."""

from __future__ import annotations

import json
import os
import signal
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

from scenarios.backups import archives
from scenarios.nodes import ask, succeeds
from scenarios.runs import command, environment, lab, play
from scenarios.story import ROOT, Story

pytestmark = [pytest.mark.only.with_args(lambda story: story.name == "backup-lacks-file"), pytest.mark.last]

LEFT = "pgrep ^trial || ls -d /var/lib/kuberevive/.backup-*"
POLICY = "/etc/kubernetes/audit/policy.yaml"


def stored(story: Story) -> list[str]:
    return sorted(path.name for path in (story.out / "backups").iterdir())


@pytest.mark.parametrize("when", ["ls -d /var/lib/kuberevive/.backup-*/trial", "pgrep -x trial-api"])
def test_ctrl_c_leaves_nothing_behind(story: Story, when: str) -> None:
    before, argv = stored(story), command(story, "backup", story.out / "interrupted")
    quiet = {"stdin": subprocess.DEVNULL, "stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
    # A shell starts a job in the background with SIGINT ignored.
    with subprocess.Popen(
        ["env", "--default-signal=INT", *argv], cwd=ROOT, env=environment(), start_new_session=True, **quiet
    ) as run:
        assert succeeds(story, "m1", f"timeout 120 sh -c 'until {when}; do sleep 0.1; done'")
        os.killpg(run.pid, signal.SIGINT)
    assert run.returncode != 0
    assert succeeds(story, "m1", f"timeout 20 sh -c 'while {LEFT}; do sleep 0.5; done'")
    assert stored(story) == before


def test_two_at_once_are_both_proven(story: Story) -> None:
    before = len(archives(story))
    with ThreadPoolExecutor() as pool:
        runs = list(pool.map(lambda name: play(story, "backup", name), ("first", "second")))
    assert ([run.rc for run in runs], len(archives(story))) == ([0, 0], before + 2)
    assert not succeeds(story, "m1", LEFT)
    assert ask(story, "m1", "cat /var/log/audit-api/*") == "", "the trial wrote into the audit log of the node"


def test_without_a_file_of_its_flags_no_backup_is_proven_or_removed(story: Story) -> None:
    lab("break", "--name", story.lab, "apiserver.audit_policy_deleted")
    proven, noted = archives(story), ask(story, "m1", "cat /var/lib/kuberevive/last-backup")
    run = play(story, "backup", "lacking", "-e", "kuberevive_backup_keep_days=0 kuberevive_backup_keep_weeks=0")
    assert (run.rc, f"lacks {POLICY}" in " ".join(run.text.split()), "Proven" in run.text) == (2, True, False)
    assert (archives(story)[:-1], ask(story, "m1", "cat /var/lib/kuberevive/last-backup")) == (proven, noted)
    report = json.loads((story.out / "lacking/backup.json").read_text(encoding="utf-8"))
    newest = json.loads(proven[-1].with_suffix("").with_suffix(".json").read_text(encoding="utf-8"))
    assert report["last_backup"]["made"] == newest["made"]
    run = play(story, "verify-backup", "unproven", "-e", f"kuberevive_backup={archives(story)[-1]}")
    assert (run.rc, f"lacks {POLICY}" in " ".join(run.text.split())) == (2, True)
