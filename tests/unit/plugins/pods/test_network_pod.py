"""The pod of the network plugin is only deleted with consent, where that helps, and if it will be replaced."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.pods import without_sandbox

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver.webhooks import Webhook
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import (
    ControllersFacts,
    Workload,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pod_needs import PodNeeds
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import WaitingPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, facts_of

CALICO = PodNeeds(network_config="/etc/cni/net.d/10-calico.conflist", network="k8s", plugins=("calico",))
BRIDGE = PodNeeds(network_config="/etc/cni/net.d/10-own.conflist", network="k8s", plugins=("bridge",))
TOKEN = "error getting ClusterInformation: connection is unauthorized"


def cluster(theirs: PodNeeds, own: PodNeeds) -> Cluster:
    """Without a network, w1 is not Ready."""
    subject = captured("current", "healthy")
    for master in subject.masters:
        nodes = tuple(
            replace(n, ready="False", message="NetworkPluginNotReady") if n.name == "w1" and not own.network else n
            for n in facts_of(master, ControllersFacts).nodes
        )
        subject = changed(
            changed(subject, master.name, "kubelet", needs=theirs), master.name, "controllers", nodes=nodes
        )
    return changed(subject, "w1", "kubelet", needs=own)


def podman(name: str) -> PodNeeds:
    return replace(BRIDGE, network_config=f"/etc/cni/net.d/{name}", network="podman")


@pytest.mark.parametrize(
    ("theirs", "own", "repair"),
    [
        (CALICO, PodNeeds(), "network_pod"),
        (BRIDGE, PodNeeds(), "network_config"),
        (replace(BRIDGE, network_config="/etc/cni/net.d/10-kindnet.conflist"), PodNeeds(), "network_pod"),
        (CALICO, replace(CALICO, programs=(("/opt/cni/bin", ()),)), "network_pod"),
        (CALICO, replace(CALICO, plugins=("calico", "portmap"), programs=(("/opt/cni/bin", ()),)), "network_plugin"),
        (CALICO, replace(CALICO, pods=without_sandbox(TOKEN)), "network_pod"),
        (CALICO, replace(CALICO, pods=without_sandbox("too many open files")), ""),
        (CALICO, podman("87-podman.conflist"), "network_pod"),
        (CALICO, podman("00-podman.conflist"), ""),  # it would still come first
        (BRIDGE, podman("87-podman.conflist"), ""),
    ],
)
def test_which_repair_it_is(theirs: PodNeeds, own: PodNeeds, repair: str) -> None:
    (root,) = (f for f in diagnose(cluster(theirs, own))[0] if not f.cause)
    assert (root.host, root.repair, root.consent) == ("w1", repair, "network.delete_pod" * (repair == "network_pod"))


@pytest.mark.parametrize(
    ("silent", "hooks", "why"),
    [
        ("", (), ""),
        ("w1", (), "does not report"),
        ("kube-scheduler", (), "kube-scheduler has no leader"),
        ("kube-controller-manager", (), "kube-controller-manager has no leader"),
        ("", (Webhook("a/b", 0, "gate", True, "c/d", ("pods",), False, False),), "webhook gate"),
    ],
)
def test_a_pod_that_would_not_be_replaced_is_not_deleted(silent: str, hooks: tuple[Any, ...], why: str) -> None:
    subject = replace(cluster(CALICO, PodNeeds()), allow=frozenset({"network.delete_pod"}))
    findings = diagnose(subject)[0]
    for master in subject.masters:
        leases = tuple(
            replace(x, renewed=x.renewed - timedelta(hours=1)) if x.name == silent and x.renewed else x
            for x in facts_of(master, ControllersFacts).leases
        )
        subject = changed(
            changed(subject, master.name, "controllers", leases=leases), master.name, "rbac", webhooks=hooks
        )
    steps, refusals = plan(subject, findings)
    assert [why in r.reason for r in refusals] == [True] * bool(why)
    assert [(s.kind, s.args["replaces"]["node"], s.args["master"]) for s in steps] == [("network_pod", "w1", "m1")] * (
        not why
    )


@pytest.mark.parametrize(("ready", "is_refused"), [(4, False), (0, True), (None, True)])
def test_the_new_pod_needs_kube_proxy(ready: int | None, is_refused: bool) -> None:
    subject = replace(cluster(CALICO, PodNeeds()), allow=frozenset({"network.delete_pod"}))
    workloads = () if ready is None else (Workload("DaemonSet", "kube-proxy", ready, 4),)
    _, refusals = plan(changed(subject, "m1", "controllers", workloads=workloads), diagnose(subject)[0])
    assert ["kube-proxy" in r.reason for r in refusals] == [True] * is_refused


@pytest.mark.parametrize(
    ("state", "active_for", "is_found"),
    [("empty", 5, True), ("missing", 5, True), ("", 5, False), ("ok", 5, False), ("empty", 900, False)],
)
def test_it_is_found_before_the_kubelet_has_reported_it(state: str, active_for: int, is_found: bool) -> None:
    """A file that was not understood proves nothing, and a node that stays Ready uses another one."""
    own = PodNeeds(network_config=BRIDGE.network_config * (state in ("empty", "ok")), network_state=state)
    findings, _ = diagnose(changed(cluster(BRIDGE, BRIDGE), "w1", "kubelet", needs=own, active_for=active_for))
    assert [(f.repair, f.settling) for f in findings] == [("network_config", False)] * is_found


@pytest.mark.parametrize(("lost_for", "is_found"), [(0, True), (8, True), (900, False), (-3600, False)])
def test_a_node_is_still_ready_just_after_the_file_was_lost(lost_for: int, is_found: bool) -> None:
    own = PodNeeds(network_config=BRIDGE.network_config, network_state="empty", network_lost_for=lost_for)
    findings, _ = diagnose(changed(cluster(BRIDGE, BRIDGE), "w1", "kubelet", needs=own, active_for=900))
    assert [f.code for f in findings] == ["kubelet.network_config_missing"] * is_found


def test_check_mode_predicts_that_the_node_becomes_ready() -> None:
    subject = cluster(BRIDGE, PodNeeds())
    findings, _ = diagnose(subject)
    assert "node.not_ready" in {f.code for f in findings}
    assert diagnose(predict(subject, plan(subject, findings)[0]))[0] == ()


@pytest.mark.parametrize(("status", "repair"), [("Running", "network_pod"), ("CrashLoopBackOff", ""), ("Error", "")])
def test_a_pod_that_keeps_exiting_is_not_deleted_on_a_guess(status, repair):
    pods = without_sandbox(TOKEN)
    plugin = WaitingPod("kube-system/calico-node-x", status, 20, "DaemonSet/calico-node")
    own = replace(CALICO, pods=replace(pods, waiting=(*pods.waiting, plugin)))
    assert [f.repair for f in diagnose(cluster(CALICO, own))[0] if f.code == "kubelet.pods_stuck"] == [repair]


def test_the_plan_says_that_a_consent_lets_it_replace_an_edited_file() -> None:
    subject = cluster(BRIDGE, PodNeeds())
    (without,), (allowed,) = (
        plan(subject.allowing(frozenset(allow)), diagnose(subject)[0])[0] for allow in ((), ("config.revert",))
    )
    assert allowed.title == f"{without.title}, even if the file was edited by hand"
