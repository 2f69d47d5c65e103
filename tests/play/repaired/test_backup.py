"""Scenarios with a backup: what it is good for without the product, and what its restore has left alone."""

from __future__ import annotations

import hashlib
import json
import subprocess

import pytest

from scenarios.backups import RUNNING, archives
from scenarios.nodes import ask
from scenarios.runs import play
from scenarios.story import Story

pytestmark = pytest.mark.only.with_args(lambda story: story.backup is not None)


def test_age_and_tar_alone_open_it(story: Story, tmp_path) -> None:
    plain = subprocess.check_output(["age", "-d", "-i", story.out / "backup.key", archives(story)[0]])
    subprocess.run(["tar", "-xf", "-", "-C", tmp_path], input=plain, check=True)
    index = json.loads((tmp_path / "index.json").read_text(encoding="utf-8"))
    assert {machine["name"] for machine in index["machines"]} == set(story.on)
    assert hashlib.sha256((tmp_path / "etcd/snapshot.db").read_bytes()).hexdigest() == index["snapshot"]["sha256"]
    assert index["proof"]["kinds"] > 40
    assert b"PRIVATE KEY" not in (tmp_path / "index.json").read_bytes() + archives(story)[0].read_bytes()


@pytest.mark.only.with_args(lambda story: all(host != "w1" for _, host in story.finds))
def test_the_pods_of_the_worker_were_not_restarted(story: Story) -> None:
    before = set((story.out / "running.txt").read_text(encoding="utf-8").splitlines())
    assert before
    assert before <= set(ask(story, "w1", RUNNING).splitlines())


def test_it_can_be_proven_again_and_leaves_nothing_on_the_nodes(story: Story) -> None:
    run = play(story, "verify-backup", "verified")
    assert (run.rc, "Proven: etcd starts from the snapshot" in run.text) == (0, True), run.text
    left = "pgrep ^trial; ls -d /var/lib/kuberevive/.[a-z]* 2>/dev/null; true"
    assert {name: ask(story, name, left) for name in story.on} == dict.fromkeys(story.on, "")
