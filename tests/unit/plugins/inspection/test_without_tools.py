"""A missing tool on a node never causes a finding, and the verdict is healthy only if nothing vital is unknown."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.captured import captured
from builders.diagnosed import diagnose
from builders.without import TOOLS, without

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Diagnosis

HEALTHY = (("current", "healthy"), ("legacy", "healthy"), ("current", "units"))
# Without these tools a vital check stays open. The others are not vital: unit states concern the next boot, addresses
# concern requests that nobody has made, each section has its own time limit, and logs only explain failures.
ASKS = {"curl", "openssl", "base64", "awk"}


def diagnosed(cluster: Cluster) -> Diagnosis:
    findings, outcomes = diagnose(cluster)
    unknown = tuple(o for o in outcomes if o.state == "could_not_tell")
    return Diagnosis(findings, *plan(cluster, findings), unknown, outcomes)


@pytest.mark.parametrize(("profile", "situation"), HEALTHY)
def test_captured_healthy_clusters_are_proven_healthy(profile: str, situation: str) -> None:
    assert report.end(diagnosed(captured(profile, situation)), 0) == ("healthy", "")


@pytest.mark.slow
@pytest.mark.parametrize("tool", TOOLS)
@pytest.mark.parametrize(("profile", "situation"), HEALTHY)
def test_a_missing_tool_is_no_finding_and_never_makes_healthy_what_nobody_saw(
    tool: str, profile: str, situation: str
) -> None:
    cluster = without(tool, profile, situation)
    reported = diagnosed(cluster)
    assert [(f.code, f.host, f.summary) for f in reported.findings] == []
    assert (reported.steps, reported.refusals) == ((), ())
    state, ending = report.end(reported, 0)
    assert state == ("not_proven" if tool in ASKS else "healthy")
    if tool not in ASKS:
        return
    masters = ", ".join(m.name for m in cluster.masters)
    assert f"no {tool} on {masters}" in ending
    assert {o.lacks for o in reported.unproven} == {tool}
    text = as_text(reported, cluster, show="diagnosis")
    assert f"no {tool} on {masters}" in text
    assert "Verdict: not proven healthy, " in text
    assert "healthy (" not in text


@pytest.mark.release
@pytest.mark.parametrize("tool", TOOLS)
@pytest.mark.parametrize("profile", ["current", "legacy"])
def test_of_a_broken_cluster_no_more_is_found_than_with_the_tool(tool: str, profile: str) -> None:
    known = {(f.code, f.host) for f in diagnosed(captured(profile, "power-loss")).findings}
    found = {(f.code, f.host) for f in diagnosed(without(tool, profile, "power-loss")).findings}
    assert found <= known


@pytest.mark.parametrize("profile", ["current", "legacy"])
def test_what_one_master_tells_of_the_whole_cluster_need_not_be_reported_by_another(profile: str) -> None:
    reported = diagnosed(without("curl", profile, "healthy", "m1", "m2"))
    assert {(o.code, o.host) for o in reported.unproven} == {
        (code, host) for code in ("apiserver.not_ready", "etcd.member_unreachable") for host in ("m1", "m2")
    }
    assert "no curl on m1, m2" in report.end(reported, 0)[1]


def test_a_worker_without_curl_is_proven_healthy_by_its_lease() -> None:
    assert report.end(diagnosed(without("curl", "current", "healthy", "w1")), 0) == ("healthy", "")


def test_a_runtime_that_could_not_be_asked_is_known_to_run_from_a_node_that_is_ready() -> None:
    cluster = captured("current", "healthy")
    worker = cluster.node("w1")
    assert worker.runtime
    silent = replace(worker, runtime=replace(worker.runtime, answers=None))
    reported = diagnosed(replace(cluster, nodes=(*cluster.masters, silent)))
    assert [(o.code, o.host, o.vital) for o in reported.unknown] == [("runtime.down", "w1", "")]
    assert report.end(reported, 0)[0] == "healthy"
    assert worker.kubelet
    unheard = replace(cluster, nodes=(*(replace(m, controllers=None) for m in cluster.masters), silent))
    assert ("runtime.down", "w1") in {(o.code, o.host) for o in diagnosed(unheard).unproven}
