"""After etcd is restored from older data, kubelets that watch from lost revisions are restarted."""

from __future__ import annotations

from typing import Any

import pytest
from builders import etcd_nodes
from builders.controller_nodes import EPOCH, cluster
from builders.diagnosed import diagnose
from builders.parsed import parsed_kubelet

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.visits import order
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Diagnosis, Outcome, Step

RESTORED = EPOCH - 600


def given(rewound: int, **kubelet: Any) -> Cluster:
    """etcd of m1 was restored, and w1 has such a kubelet."""
    facts: dict[str, Any] = {"node_name": "w1", "running": True, "healthz": "ok", "active_for": 9000}
    facts |= {"config_named": False, **kubelet}
    return cluster(m1={"etcd": etcd_nodes.facts(1, rewound=rewound)}, w1={"kubelet": parsed_kubelet(**facts)})


def test_a_kubelet_from_before_the_restore_is_restarted() -> None:
    subject = given(RESTORED)
    findings = tuple(f for f in diagnose(subject, ("controllers",))[0] if f.code == "node.cache_outdated")
    assert [f.host for f in findings] == ["w1"]
    (step,), refusals = plan(subject, findings)
    assert (step.kind, step.host, step.phase, refusals) == ("kubelet_relist", "w1", "controllers", ())
    assert not set(findings) & set(diagnose(predict(subject, [step]))[0])


@pytest.mark.parametrize(
    ("rewound", "kubelet", "state"),
    [
        (0, {}, "not_applicable"),  # never restored, or with a raised revision
        (RESTORED, {"active_for": 60}, "ok"),  # restarted since
        (RESTORED, {"active_for": None}, "could_not_tell"),
        (RESTORED, {"running": False}, "not_applicable"),  # it reads everything when it starts
    ],
)
def test_other_kubelets_are_not(rewound: int, kubelet: dict[str, Any], state: str) -> None:
    _, outcomes = diagnose(given(rewound, **kubelet), ("controllers",))
    assert [o.state for o in outcomes if (o.code, o.host) == ("node.cache_outdated", "w1")] == [state]


def test_after_a_restore_every_node_is_visited_again() -> None:
    restore = Step("etcd_quorum_restore", "etcd", "m1", "restore", (), {"others": {}})
    outcomes = tuple(Outcome("kubelet.down", name, "ok") for name in ("m1", "w1"))
    assert order(Diagnosis((), (restore,), (), (), outcomes))["controllers"] == ["m1", "w1"]
    assert order(Diagnosis((), (), (), (), outcomes))["controllers"] == []
