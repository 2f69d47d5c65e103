"""What an operator takes home from a cluster: a kubeconfig that works from here, and the logs."""

from __future__ import annotations

import tarfile
from pathlib import Path

import pytest

from scenarios.runs import lab, play
from scenarios.story import Story

pytestmark = pytest.mark.only.with_args(lambda story: story.kept)


def test_the_kubeconfig_works_from_here(story: Story, tmp_path: Path) -> None:
    path = tmp_path / "config"
    run = play(story, "fetch-kubeconfig", "kubeconfig", "-e", f"kuberevive_kubeconfig={path}")
    assert run.rc == 0, run.text
    assert path.stat().st_mode & 0o777 == 0o600
    listed = lab("kubectl", "--name", story.lab, "--kubeconfig", str(path), "get", "nodes", "-o", "name")
    assert len(listed.split()) == len(story.nodes)


def test_the_logs_of_all_nodes_are_in_one_archive(story: Story) -> None:
    run = play(story, "evidence", "evidence")
    assert run.rc == 0, run.text
    (archive,) = (story.out / "evidence").glob("evidence-*.tar.gz")
    with tarfile.open(archive) as packed:
        names = [Path(name).parts[1:] for name in packed.getnames()]
    assert {parts[0] for parts in names if len(parts) > 1} == set(story.nodes)
    assert {parts[0] for parts in names if parts[1:] == ("kubelet.log",)} == set(story.nodes)
