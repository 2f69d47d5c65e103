"""A cluster whose etcd was started without its data: all is well in it, and all objects are gone."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import timedelta

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.emptied import emptied
from builders.etcd_nodes import EMPTY
from builders.parsed import parsed_etcd

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import EtcdFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_snapshots import Snapshot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac.rbac import RbacFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.choices import in_one_line
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding, facts_of

CODE = "etcd.cluster_empty"
ADDONS = re.compile("system:coredns|kubeadm:node-proxier")


def found(subject: Cluster) -> tuple[Finding, ...]:
    return tuple(f for f in diagnose(subject)[0] if f.code == CODE)


def test_it_is_found_and_restored_from_the_snapshot_that_is_named() -> None:
    (finding,) = found(emptied())
    assert "new and empty since" in finding.summary
    _, (refusal,) = plan(emptied(), found(emptied()))
    assert "its path in kuberevive_etcd_snapshot" in in_one_line(refusal, emptied())
    subject = emptied(backup=True)
    _, (refusal,) = plan(subject, found(subject))
    assert refusal.consent == "etcd.snapshot_restore=m1:/s.db"
    (step,), _ = plan(replace(subject, allow=frozenset((refusal.consent,))), found(subject))
    assert (step.kind, step.args["source"], step.args["database"]) == ("etcd_quorum_restore", "snapshot", "/s.db")
    assert not found(predict(subject, [step]))


@pytest.mark.parametrize(
    "subject",
    [
        emptied(after=timedelta(minutes=5)),  # somebody used only some phases of kubeadm
        emptied(kept="kube-system/kubeadm-config"),
        emptied(by_kubeadm=False),
        captured("current", "healthy"),
        captured("legacy", "healthy"),
    ],
)
def test_other_clusters_are_what_they_are(subject: Cluster) -> None:
    assert found(subject) == ()


def test_the_age_of_a_cluster_is_that_of_its_first_role() -> None:
    oldest = facts_of(captured("current", "healthy").node("m1"), RbacFacts).oldest
    assert f"{oldest:%Y-%m-%d %H:%M:%S}" == "2026-11-21 00:18:25"


def test_no_lost_member_is_filled_from_the_new_cluster() -> None:
    subject = emptied()
    lost = replace(
        captured("current", "healthy").node("m2"),
        etcd=replace(facts_of(captured("current", "healthy").node("m2"), EtcdFacts), **EMPTY),
    )
    both = replace(subject, nodes=(*subject.nodes, lost))
    findings = tuple(f for f in diagnose(both)[0] if f.code == "etcd.member_data_lost")
    steps, refusals = plan(both, findings)
    assert steps == ()
    assert "etcd.cluster_empty" in refusals[0].reason


@pytest.mark.parametrize(("minutes", "is_found"), [(-2, True), (2, False), (-60, False)])
def test_in_the_first_hour_a_snapshot_between_the_ca_and_all_objects_proves_it(minutes: int, is_found: bool) -> None:
    subject = emptied(after=timedelta(minutes=5))
    (node,) = subject.nodes
    oldest = facts_of(node, RbacFacts).oldest
    assert oldest is not None
    etcd = replace(facts_of(node, EtcdFacts), snapshots=(Snapshot("/x.db", 9, int(oldest.timestamp()) + 60 * minutes),))
    assert bool(found(replace(subject, nodes=(replace(node, etcd=etcd),)))) is is_found


def test_add_ons_are_not_created_in_the_new_cluster() -> None:
    """Seed 41 of tests/chaos: another API server still had the ConfigMap in its cache."""
    subject = changed(emptied(kept="kube-system/coredns"), "m1", "controllers", workloads=())
    roles = facts_of(subject.node("m1"), RbacFacts).objects
    subject = changed(subject, "m1", "rbac", objects={k: v for k, v in roles.items() if not ADDONS.search(k)})
    assert {f.code for f in diagnose(subject)[0]} & {CODE, "addon.missing"} == {CODE}


@pytest.mark.parametrize(
    ("layer", "facts"),
    [
        ("rbac", {"refused": ("/etc/kubernetes/admin.conf: @code=403",)}),
        ("kubelet", {"kubeconfig_cert": "/var/lib/kubelet/pki/kubelet-client-current.pem"}),
    ],
)
def test_a_young_ca_does_not_make_an_empty_cluster_healthy(layer: str, facts: dict[str, object]) -> None:
    (finding,) = found(changed(emptied(after=timedelta(minutes=5)), "m1", layer, **facts))
    assert finding.severity == "critical"


def with_data_dir(subject: Cluster, directory: str) -> Cluster:
    manifest = facts_of(subject.node("m1"), EtcdFacts).manifest
    assert manifest is not None
    edited = replace(manifest, content=manifest.content.replace("--data-dir=/var/lib/etcd", f"--data-dir={directory}"))
    parsed = parsed_etcd(manifest=edited)
    return changed(
        subject, "m1", "etcd", manifest=edited, data_flag=parsed.data_flag, data_unmounted=parsed.data_unmounted
    )


def test_a_data_directory_in_no_volume_is_the_cause() -> None:
    findings, _ = diagnose(with_data_dir(emptied(after=timedelta(minutes=5)), "/var/lib/etcd-restored"))
    cause, empty = (f for f in findings if f.code.startswith("etcd.") and f.severity == "critical")
    assert (cause.id, cause.cause, empty.code, empty.cause) == ("etcd.data_not_kept@m1", "", CODE, cause.id)
    assert "--data-dir=/var/lib/etcd-restored (line 18 of /etc/kubernetes/manifests/etcd.yaml)" in cause.summary
    assert "/var/lib/etcd at /var/lib/etcd" in cause.evidence[0]


@pytest.mark.parametrize("directory", ["/var/lib/etcd/", "/var/lib/etcd/restored", "/var/lib//etcd"])
def test_one_within_a_volume_is_kept(directory: str) -> None:
    assert diagnose(with_data_dir(captured("current", "healthy"), directory))[0] == ()


def test_files_that_were_deleted_under_a_running_etcd_are_a_finding() -> None:
    findings, _ = diagnose(changed(captured("current", "healthy"), "m2", "etcd", wal_files=0))
    assert [(f.id, f.severity) for f in findings] == [("etcd.data_not_kept@m2", "critical")]


def test_no_kubelet_is_registered_with_the_empty_cluster() -> None:
    """It would stop the pods that still serve."""
    subject = changed(emptied(), "m1", "controllers", nodes=())
    steps, refusals = plan(subject, tuple(f for f in diagnose(subject)[0] if f.code == "node.object_missing"))
    assert (steps, [each.kind for each in refusals]) == ((), ["node_register"])
    assert "restore etcd first" in refusals[0].reason


def test_if_nothing_is_left_the_cluster_begins_anew_only_with_its_own_consent() -> None:
    _, (refusal,) = plan(emptied(), found(emptied()))
    assert refusal.consent == "etcd.start_empty"
    assert not found(replace(emptied(), allow=frozenset((refusal.consent,))))  # so the usual repairs make it usable


@pytest.mark.parametrize("by_kubeadm", [True, False])
def test_a_cluster_that_begins_anew_lacks_all_that_kubeadm_creates(by_kubeadm: bool) -> None:
    subject = changed(emptied(by_kubeadm=by_kubeadm), "m1", "controllers", workloads=())
    roles = facts_of(subject.node("m1"), RbacFacts).objects
    subject = changed(subject, "m1", "rbac", objects={k: v for k, v in roles.items() if not ADDONS.search(k)})
    findings, _ = diagnose(replace(subject, allow=frozenset(("etcd.start_empty",))))
    due = {"rbac.kubeadm_object_missing", "rbac.kubeadm_config_missing", "addon.missing"}
    assert due & {each.code for each in findings} == (due if by_kubeadm else set())
    assert {(f.repair, f.consent) for f in findings if f.code == "addon.missing"} <= {("addon_restore", "")}


@pytest.mark.parametrize("kept", ["", "kube-system/kubeadm-config"])
def test_no_kubelet_of_a_worker_is_started_against_the_empty_cluster(kept: str) -> None:
    subject, worker = emptied(kept=kept), captured("current", "healthy").node("w1")
    stopped = replace(facts_of(worker, KubeletFacts), running=False, healthz="", active="inactive")
    subject = replace(subject, nodes=(*subject.nodes, replace(worker, kubelet=stopped)))
    steps, refusals = plan(subject, tuple(f for f in diagnose(subject)[0] if f.code == "kubelet.down"))
    assert [step.id for step in steps] == ["kubelet_start@w1"] * bool(kept)
    assert ["would stop its pods" in each.reason for each in refusals] == [True] * (not kept)
