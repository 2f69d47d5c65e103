"""A snapshot was restored on each control plane node alone: three clusters that have the same IDs."""

from __future__ import annotations

import base64
import json
from dataclasses import replace

from builders.captured import captured, changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import EtcdFacts, Member
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_content import (
    Newest,
    newest_objects,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Output, Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, facts_of


def told(created: dict[str, int], more: bool = False, http: int = 200) -> Newest | None:
    rows = [
        {"key": base64.b64encode(f"/registry/{name}".encode()).decode(), "create_revision": str(at)}
        for name, at in created.items()
    ]
    text = f"{json.dumps({'kvs': rows, 'more': more})}\n@http=200\n{{}}\n@http={http}\n"
    return newest_objects(Section("etcd", outputs={"newest": Output(0, text)}))


def restored(**newest: Newest | None) -> Cluster:
    subject = captured("current", "healthy")
    for number, node in enumerate(subject.masters):
        status = facts_of(node, EtcdFacts).status
        assert status is not None
        subject = changed(
            subject,
            node.name,
            "etcd",
            status=replace(status, member_id="1", leader="1", cluster_id="7", revision=5000 + number),
            members=(Member("1", node.name, ("http://localhost:2380",)),),
            hashes=(),
            newest=newest.get(node.name),
        )
    return subject


def test_it_is_one_critical_finding_that_explains_all_that_is_unknown() -> None:
    diagnosis = diagnosed(restored())
    (finding,) = diagnosis.findings
    assert (finding.id, finding.severity, finding.repair) == (
        "etcd.members_disagree@m1",
        "critical",
        "etcd_quorum_restore",
    )
    assert finding.summary.endswith("3 different clusters: m1; m2; m3")
    assert finding.evidence[1].startswith("m2: cluster 7, revision 5001")
    assert {each.cause for each in diagnosis.unknown} == {finding.id}
    assert diagnosis.steps == ()


def test_it_shows_what_only_one_cluster_has() -> None:
    """That m2 does not list an old object proves nothing: its list ends before that revision."""
    subject = restored(
        m1=told({"configmaps/default/a": 4900, "leases/kube-system/x": 4950, "secrets/shop/old": 100}),
        m2=told({"configmaps/default/b": 4901, "pods/shop/both": 4000}, more=True),
        m3=told({"pods/shop/both": 4000}),
    )
    (finding,) = diagnosed(subject).findings
    assert [line.partition("; only here: ")[2] for line in finding.evidence[:3]] == [
        "configmaps/default/a",
        "configmaps/default/b",
        "",
    ]


def test_nothing_is_said_to_be_missing_from_a_list_that_was_not_read() -> None:
    subject = restored(m1=told({"configmaps/default/a": 4900}), m2=told({}), m3=told({}, http=500))
    assert "only here" not in str(diagnosed(subject).findings)


def test_the_consent_chooses_the_cluster_that_continues() -> None:
    (refusal,) = diagnosed(restored()).refusals
    assert refusal.consent.startswith("etcd.quorum_restore=")
    (step,) = diagnosed(replace(restored(), allow=frozenset({"etcd.quorum_restore=m2"}))).steps
    assert (step.id, step.args["running"], list(step.args["others"])) == ("etcd_quorum_restore@m2", True, ["m1", "m3"])
