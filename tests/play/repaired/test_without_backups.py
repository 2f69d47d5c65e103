"""The backups of the repair, with the data that it has moved away, are removed with consent."""

from __future__ import annotations

import json

import pytest

from scenarios.nodes import ask
from scenarios.runs import play, report_of
from scenarios.story import Story

pytestmark = [pytest.mark.only.with_args(lambda story: story.removes), pytest.mark.last]


def test_only_the_run_that_is_named_is_removed_and_the_cluster_stays_healthy(story: Story) -> None:
    named = report_of(story, "converge-1")["run"]
    every = "find /var/lib/kuberevive /var/lib/etcd -path '*Z-*' -type f"
    before = ask(story, "m1", every).splitlines()
    assert any(named in path and path.endswith(".wal") for path in before)
    consent = json.dumps({"kuberevive_allow": [f"backup.remove={named}"]})
    runs = [play(story, "free-disk-space", f"removed-{number}", "-e", consent) for number in (1, 2)]
    assert [(run.rc, run.changed > 0) for run in runs] == [(0, True), (0, False)]
    assert set(ask(story, "m1", every).splitlines()) == {path for path in before if named not in path}
