"""What --check judges: the newest look, with the steps recorded so far as if they had been taken."""

from __future__ import annotations

from pathlib import Path

import pytest
from builders.work import planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.judgement import judge_and_plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node


@pytest.mark.parametrize(
    ("check_mode", "recorded", "predicted"), [(True, True, True), (True, False, False), (False, True, False)]
)
def test_only_recorded_steps_of_check_are_predicted(
    tmp_path: Path, check_mode: bool, recorded: bool, predicted: bool
) -> None:
    store = RunStore(tmp_path)
    store.put_node(Node("m1", ("masters",), reachable=True))
    if recorded:
        store.add_effect(planned("controller_backoff_reset", {}))
    _, cluster = judge_and_plan(store, {"masters": ["m1"]}, {}, check_mode)
    assert cluster.predicted == ({"controller_backoff_reset"} if predicted else set())


def test_hosts_outside_the_limit_are_known_by_name(tmp_path: Path) -> None:
    store = RunStore(tmp_path)
    store.put_node(Node("m1", ("masters",)))
    judged, cluster = judge_and_plan(store, {"masters": ["m1"], "workers": ["w1"]}, {}, False)
    assert [node.name for node in cluster.nodes] == ["m1"]
    assert cluster.unseen == (Node("w1", ("workers",)),)
    assert "(1 of 2 nodes inspected" in as_text(judged, cluster, show="plan")
