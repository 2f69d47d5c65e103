"""What judging and planning cost grows no faster than the hosts: counted in lines executed, not in seconds."""

from __future__ import annotations

import json
import sys
import typing
from collections.abc import Callable
from dataclasses import replace
from datetime import timedelta
from types import FrameType
from typing import Any

import pytest
from builders.many import many

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.engine import diagnose
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.csr import SIGNER, ServingRequest
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.codec import from_plain, to_plain
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Diagnosis, Node

HOSTS = 15


def lines(action: Callable[[], object]) -> int:
    """How many lines it executes; each turn of a loop counts, also where the loop is one line."""
    count = 0

    def seen(frame: FrameType, event: str, arg: Any) -> Callable[..., Any]:
        nonlocal count
        count += event == "line"
        return seen

    before = sys.gettrace()
    sys.settrace(seen)
    try:
        action()
    finally:
        sys.settrace(before)
    return count


def look(cluster: Cluster) -> str:
    findings, outcomes = diagnose(cluster)
    steps, refusals = plan(cluster, findings)
    unknown = tuple(o for o in outcomes if o.state == "could_not_tell")
    return as_text(Diagnosis(findings, steps, refusals, unknown, outcomes), cluster, show="diagnosis")


def healthy(node: Node) -> Node:
    return node


def _stopped(node: Node, **facts: Any) -> Node:
    assert node.kubelet
    return replace(node, kubelet=replace(node.kubelet, running=False, healthz="", active="inactive", **facts))


def is_rejected(node: Node) -> Node:
    """Its client certificate is over, and its kubeconfig empty."""
    kubelet = node.kubelet
    assert kubelet
    assert kubelet.client
    assert kubelet.client.not_after
    assert kubelet.kubeconfig
    client = replace(kubelet.client, not_after=kubelet.client.not_after - timedelta(days=400))
    return _stopped(
        node, client=client, kubeconfig_problem="empty", kubeconfig=replace(kubelet.kubeconfig, state="empty")
    )


def unconfigured(node: Node) -> Node:
    """The configurations of kubelet and runtime are gone."""
    assert node.kubelet
    assert node.kubelet.config
    assert node.runtime
    assert node.runtime.config
    runtime = replace(node.runtime, config_problem="is empty", config=replace(node.runtime.config, state="empty"))
    stopped = _stopped(node, config_kind_ok=False, config=replace(node.kubelet.config, state="empty", content=""))
    return replace(stopped, runtime=replace(runtime, active="failed", answers=False))


def asking(node: Node) -> Node:
    """It asks the cluster for its serving certificate."""
    assert node.kubelet
    return replace(node, kubelet=replace(node.kubelet, serving_by="rotation"))


def with_requests(cluster: Cluster) -> Cluster:
    """Each worker has asked for a serving certificate, in a way that is not approved."""
    asked = tuple(
        ServingRequest(f"csr-{n.name}", cluster.now, f"system:node:{n.name}", (), (), SIGNER, "")
        for n in cluster.workers
    )
    reported = (
        replace(n, controllers=replace(n.controllers, requests=asked)) if n.controllers else n for n in cluster.nodes
    )
    return replace(cluster, nodes=tuple(reported))


@pytest.mark.release
@pytest.mark.parametrize("state", [healthy, is_rejected, unconfigured, asking])
def test_more_hosts_cost_the_same_wherever_they_are_added(state: Callable[[Node], Node]) -> None:
    clusters = [with_requests(many(times * HOSTS, times * HOSTS, state)) for times in (1, 2, 3)]
    look(replace(clusters[0]))  # what is read once for each process
    # mypy cannot infer the lambda's default.
    one, two, three = (lines(lambda each=each: look(each)) for each in clusters)  # type: ignore[misc]
    assert three - two < 1.1 * (two - one)


def late(node: Node) -> Node:
    return replace(node, clock_skew=3600.0)


def outdated(node: Node) -> Node:
    """No other node's configuration of the kubelet fits."""
    assert node.kubelet
    return unconfigured(replace(node, kubelet=replace(node.kubelet, version="v1.17.9")))


@pytest.mark.release
@pytest.mark.parametrize("state", [healthy, is_rejected, unconfigured, asking, late, outdated])
def test_what_is_reported_of_a_host_does_not_grow_with_the_hosts(state: Callable[[Node], Node]) -> None:
    """report.json of a thousand nodes had a line for each of them in each finding."""

    def report_of(times: int) -> int:
        cluster = with_requests(many(2 * times * HOSTS, times * HOSTS))
        cluster = replace(cluster, nodes=tuple(state(n) if n.name[-1] in "13579" else n for n in cluster.nodes))
        findings, outcomes = diagnose(cluster)
        return len(json.dumps(to_plain([findings, outcomes, plan(cluster, findings)])))

    one, two, three = map(report_of, (1, 2, 3))
    assert three - two < 1.1 * (two - one)


def test_the_types_of_facts_are_read_once(monkeypatch: pytest.MonkeyPatch) -> None:
    node = many(1).workers[0]
    text = json.dumps(to_plain(node))
    assert from_plain(Node, json.loads(text)) == node
    monkeypatch.delattr(typing, "get_type_hints")
    assert from_plain(Node, json.loads(text)) == node
