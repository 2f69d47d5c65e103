"""What --check judges: the newest look, with the steps recorded so far as if they had been taken."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

import pytest
from builders.captured import captured
from builders.diagnosed import diagnose
from builders.work import planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.causes import without
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report import verdict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnose_and_plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.codec import to_plain
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Diagnosis, Finding, Node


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
    _, cluster = diagnose_and_plan(store, {"masters": ["m1"]}, {}, check_mode)
    assert cluster.predicted == ({("controller_backoff_reset", "m1")} if predicted else set())


def test_hosts_outside_the_limit_are_known_by_name(tmp_path: Path) -> None:
    store = RunStore(tmp_path)
    store.put_node(Node("m1", ("masters",)))
    diagnosed, cluster = diagnose_and_plan(store, {"masters": ["m1"], "workers": ["w1"]}, {}, False)
    assert [node.name for node in cluster.nodes] == ["m1"]
    assert cluster.unseen == (Node("w1", ("workers",)),)
    assert "(1 of 2 nodes inspected" in as_text(diagnosed, cluster, show="diagnosis")


def _leaves(value: Any) -> Iterator[tuple[str, Any]]:
    for key, each in value.items() if isinstance(value, dict) else enumerate(value):
        yield from _leaves(each) if isinstance(each, dict | list) else [(str(key), each)]


def _measured(cluster: Cluster) -> set[tuple[str, Any]]:
    """Values that only a node can know."""
    names = ("sha256", "subject", "id", "cluster_id", "revision", "raft_index", "db_size", "db_used", "wal_files")
    return {(key, value) for key, value in _leaves(to_plain(cluster.nodes)) if key in names and value}


@pytest.mark.parametrize("profile", ["current", "legacy"])
def test_a_prediction_invents_nothing_and_is_called_one(profile: str) -> None:
    before = captured(profile, "power-loss")
    after = predict(before, plan(before, diagnose(before)[0])[0])
    assert after.would("certs_renew", "m1")
    assert after.would("etcd_member_replace")
    assert _measured(after) <= _measured(before)
    left = Diagnosis(diagnose(after)[0], (), (), ())
    assert not {"pki.cert_expired", "etcd.member_data_lost"} & {f.code for f in left.findings}
    assert verdict(left, after).startswith("Verdict: predicted: ")


def test_a_consequence_of_what_would_be_repaired_gets_its_next_cause() -> None:
    first, second = Finding("host.a", "m1", "critical", "a"), Finding("host.b", "m1", "critical", "b")
    follows, own = Finding("host.c", "m1", "critical", "c", cause=first.id), Finding("host.d", "m1", "critical", "d")
    causes = dict.fromkeys(("host.c", "host.d"), ("host.a", "host.b"))
    left = without([first], (first, second, follows, own), Cluster((), datetime.now(timezone.utc)), causes)
    assert {f.code: f.cause for f in left} == {"host.b": "", "host.c": second.id, "host.d": ""}
