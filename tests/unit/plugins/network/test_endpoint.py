"""A name that one node does not resolve: told there, and added as the others have it."""

from __future__ import annotations

from datetime import datetime, timezone
from typing import Any

import pytest
from builders.diagnosed import diagnose
from builders.parsed import parsed_apiserver, parsed_kubelet

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.step_base import StepBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import Endpoint
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.network.hosts_entry_apply import apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node, Step

NOW = datetime(2026, 1, 2, 3, 4, 5, tzinfo=timezone.utc)
LOST = "dns "


def cluster(*ways: str) -> Cluster:
    """Each node's source and address."""
    return Cluster(
        tuple(
            Node(
                f"m{i}",
                ("masters",),
                NOW,
                sections={"kubelet": "ok"},
                kubelet=parsed_kubelet(kubeconfig_server="https://api.example:6443", endpoint=_way(way)),
                apiserver=parsed_apiserver(address=f"10.0.0.{i}"),
            )
            for i, way in enumerate(ways, 1)
        ),
        NOW,
    )


def _way(way: str) -> Endpoint | None:
    source, _, address = way.partition(" ")
    return Endpoint("api.example", source, address) if way else None


@pytest.mark.parametrize(
    ("others", "reason"),
    [
        (("hosts 10.0.0.9", "hosts 10.0.0.9"), ""),
        (("hosts 127.0.0.1", "hosts 10.0.0.9"), ""),
        (("hosts 10.0.0.8", "hosts 10.0.0.9"), "different addresses for api.example in /etc/hosts: 10.0.0.8, 10.0.0.9"),
        (("dns 10.0.0.9",), "other nodes resolve api.example by DNS"),
        ((LOST, "hosts 10.0.0.9"), ""),
        (
            (LOST, "hosts 10.0.0.3"),
            "10.0.0.3 is a single control plane node",
        ),  # m3 has a line for itself, and DNS is down
    ],
)
def test_the_line_of_the_others_is_added(others: tuple[str, ...], reason: str) -> None:
    subject = cluster(LOST, *others)
    findings = tuple(f for f in diagnose(subject, ("kubelet",))[0] if f.code == "kubelet.endpoint_unresolved")
    assert [f.host for f in findings] == [f"m{i}" for i, way in enumerate((LOST, *others), 1) if way == LOST]
    steps, refusals = plan(subject.allowing(frozenset({"repair.apply=hosts_entry"})), findings[:1])
    assert [reason in r.reason for r in refusals] == ([True] if reason else [])
    assert [(s.args["name"], s.args["address"]) for s in steps] == ([] if reason else [("api.example", "10.0.0.9")])
    for step in steps:
        assert not [f for f in diagnose(predict(subject, [step]))[0] if (f.repair, f.host) == (step.kind, step.host)]


def test_an_address_needs_no_name() -> None:
    assert "kubelet.endpoint_unresolved" not in {
        f.code for f in diagnose(cluster("", "hosts 10.0.0.9"), ("kubelet",))[0]
    }


class Others:
    """What other nodes have in their files."""

    host = "w1"

    def __init__(self, **files: str) -> None:
        self.files = files
        self.added = ""

    def pipe(self, script: str, args: dict[str, Any], limit: int = 0, at: str = "") -> Answer:
        assert script == "hosts_entry.sh"
        if not at:
            self.added = args["address"]
        return Answer(0, f"@value address {self.files[at]}\n@done" if at else "@changed\n@done", "")

    outcome = StepBase.outcome


@pytest.mark.parametrize(
    ("files", "added"),
    [
        ({"m1": "127.0.0.1", "m2": "10.0.0.9", "m3": ""}, "10.0.0.9"),
        ({"m1": "10.0.0.8", "m2": "10.0.0.9"}, ""),
        ({"m1": ""}, ""),
    ],
)
def test_where_no_other_kubelet_uses_the_name_the_files_of_the_others_are_read(
    files: dict[str, str], added: str
) -> None:
    """Since 1.33, the kubelet of a control plane node uses its own API server by address."""
    others = Others(**files)
    step = Step("hosts_entry", "kubelet", "w1", "add it", (), {"name": "x", "address": "", "others": list(files)})
    if added:
        assert [part.changed for part in apply(others, step)] == [True]  # type: ignore[arg-type]  # a test double
    else:
        with pytest.raises(StepRefused, match="no common address for x"):
            list(apply(others, step))  # type: ignore[arg-type]  # a test double
    assert others.added == added


def test_dns_that_does_not_answer_is_an_unknown_result() -> None:
    (outcome,) = [o for o in diagnose(cluster("timeout "), ("kubelet",))[1] if o.code == "kubelet.endpoint_unresolved"]
    assert outcome.state == "could_not_tell"
    assert "DNS did not answer" in outcome.why
