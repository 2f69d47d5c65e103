"""The words of a summary decide nothing."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.captured import FIXTURES, captured, changed
from builders.kinds import KINDS
from builders.logging_errors import dns_logs, logs, settled
from builders.situations import refusing
from builders.unusual import case

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose import engine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.logs.logged_errors import error_behind
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.primitives.change_lines.hand_written import (
    CONSENT,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding

CLUSTERS = {
    **{
        f"{path.parent.name}/{path.name}": lambda path=path: captured(path.parent.name, path.name)
        for path in sorted(FIXTURES.glob("*/*"))
    },
    **{name: lambda name=name: case(name, KINDS[name].profiles[0]).broken for name in KINDS},
    "refusing": refusing,
    "unready": lambda: logs(settled(), "x509: certificate has expired", readyz=500, readyz_failed=("etcd",)),
    "dns": lambda: dns_logs("[ERROR] plugin/kubernetes: Unauthorized"),
}


def decided(cluster):
    diagnosis = diagnosed(replace(cluster, allow=cluster.allow | {CONSENT}))
    return (
        [(found.id, found.severity, found.cause, found.repair, found.edited) for found in diagnosis.findings],
        [(step.kind, step.host, step.codes, step.args) for step in diagnosis.steps],
        [(refusal.host, refusal.codes, refusal.consent) for refusal in diagnosis.refusals],
    )


@pytest.mark.release
@pytest.mark.parametrize("name", CLUSTERS)
def test_other_summaries_change_no_cause_and_no_plan(name, monkeypatch):
    cluster, finding_of = CLUSTERS[name](), engine._finding
    before = decided(cluster)
    monkeypatch.setattr(engine, "_finding", lambda *given: replace(finding_of(*given), summary="something is wrong"))
    assert decided(cluster) == before


@pytest.mark.parametrize("name", ["kube-controller-manager", "kube-scheduler"])
def test_a_stale_lease_leads_to_the_error_of_its_own_component(name):
    cluster = settled()
    facts = cluster.node("m1").controllers
    tail = tuple(f"E0104 19:24:0{second}.000000 1 any.go:1] Unauthorized" for second in (1, 2))
    failing = tuple(replace(one, log_tail=tail, log_written=facts.now) for one in facts.controllers)
    finding = Finding("controllers.lease_stale", "m1", "critical", "nobody leads", quoted=(name,))
    assert error_behind(finding, changed(cluster, "m1", "controllers", controllers=failing)).component == name
