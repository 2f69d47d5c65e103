"""The verdict counts against the nodes of the cluster, and names those that were not inspected."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.captured import captured, changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import (
    ControllersFacts,
    NodeObject,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report import verdict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node, facts_of

WHOLE = captured("current", "healthy")
MASTERS = replace(WHOLE, nodes=WHOLE.masters)
ADDRESSED = changed(WHOLE, "w1", "kubelet", addresses=(("eth0", "10.0.0.21"),))
OBJECTS = facts_of(WHOLE.node("m1"), ControllersFacts).nodes


def with_objects(subject: Cluster, *more: NodeObject) -> Cluster:
    return changed(subject, "m1", "controllers", nodes=(*OBJECTS, *more))


def unseen(name: str) -> Cluster:
    return replace(MASTERS, unseen=(Node(name, ("workers",)),))


@pytest.mark.parametrize(
    ("subject", "seen"),
    [
        (WHOLE, "(4 of 4 nodes inspected"),
        (MASTERS, "(3 of 4 nodes inspected, w1 not in the groups masters and workers;"),
        (unseen("w1.example.org"), "(3 of 4 nodes inspected, not w1.example.org;"),
        (unseen("alias"), "(3 of 4 nodes inspected, not alias;"),
        (
            with_objects(unseen("alias"), NodeObject("w2", "True")),
            "(3 of 5 nodes inspected, not alias, 1 of w1, w2 not in",
        ),
        (
            with_objects(WHOLE, *(NodeObject(f"x{n:04}", "True") for n in range(3000))),
            "(4 of 3004 nodes inspected, x0000, x0001 and 2998 more not in",
        ),
        (
            with_objects(ADDRESSED, NodeObject("former-name", "Unknown", addresses=("10.0.0.21",))),
            "(4 of 4 nodes inspected",
        ),
    ],
)
def test_what_the_verdict_says(subject: Cluster, seen: str) -> None:
    assert seen in verdict(diagnosed(subject), subject)


def test_a_node_outside_the_inventory_that_is_not_ready_is_a_finding() -> None:
    assert diagnosed(MASTERS).findings == ()
    (finding,) = diagnosed(with_objects(WHOLE, NodeObject("w2", "Unknown"))).findings
    assert (finding.id, finding.severity, finding.summary[-4:]) == ("node.unlisted_not_ready@m1", "warning", ": w2")
