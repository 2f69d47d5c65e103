"""A control plane node that has registered anew gets the marks of kubeadm back, and no other node does."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.pods import probed, recorded
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.scheduling.scheduling import Placement, Taint
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.proving import late_steps

NEW, OLD = "node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"
NO_BALANCER = "node.kubernetes.io/exclude-from-external-load-balancers"


def placed(cluster, host, *keys, is_by_kubeadm=True):
    needs = cluster.node(host).kubelet.needs
    placement = Placement(tuple(Taint(key, "NoSchedule") for key in keys), is_by_kubeadm=is_by_kubeadm)
    return changed(cluster, host, "kubelet", needs=replace(needs, pods=replace(needs.pods, placement=placement)))


def bare(roles="<none>", is_by_kubeadm=False, peers=(NEW, OLD)):
    """The Node m2 has no taint."""
    cluster = captured("current", "healthy")
    for master in cluster.masters:
        nodes = tuple(replace(each, roles=roles) if each.name == "m2" else each for each in master.controllers.nodes)
        cluster = placed(changed(cluster, master.name, "controllers", nodes=nodes), master.name, *peers)
    return placed(cluster, "m2", is_by_kubeadm=is_by_kubeadm)


def marks(cluster):
    (step,) = (each for each in diagnosed(cluster).steps if each.kind == "node_mark")
    assert (step.host, step.args["mark"]) == ("m2", "m2")
    return set(step.args["labels"]), set(step.args["taints"]), step.args["omitted"]


@pytest.mark.parametrize(
    ("version", "labels", "taints"),
    [
        ("1.18.8", {OLD}, {OLD}),
        ("1.20.1", {OLD, NEW}, {OLD}),
        ("1.23.6", {OLD, NEW, NO_BALANCER}, {OLD}),
        ("1.24.3", {NEW, NO_BALANCER}, {OLD, NEW}),
        ("1.36.3", {NEW, NO_BALANCER}, {NEW}),
    ],
)
def test_the_marks_are_those_of_its_version(version, labels, taints):
    assert marks(changed(bare(), "m2", "rbac", version=version)) == (labels, taints, "")


def test_a_taint_that_the_other_masters_lack_is_only_named():
    why = f"the taint {NEW}:NoSchedule is not set, because other masters lack it"
    assert marks(bare(peers=())) == ({NEW}, set(), why)
    assert why in diagnosed(bare(peers=())).findings[0].evidence


@pytest.mark.parametrize(
    "cluster", [bare(roles="control-plane"), bare(roles="master"), bare(is_by_kubeadm=True), bare(is_by_kubeadm=None)]
)
def test_what_an_operator_has_removed_stays_removed(cluster):
    assert diagnosed(cluster).findings == ()


def test_a_master_of_another_installer_needs_no_label():
    manifest = bare().node("m2").apiserver.manifest
    content = manifest.content.replace("kubeadm.kubernetes.io/", "example.test/")
    assert diagnosed(changed(bare(), "m2", "apiserver", manifest=replace(manifest, content=content))).findings == ()


def test_a_node_that_registers_after_the_last_phase_is_marked_at_the_end():
    cluster = replace(bare(), attempts={("kubelet_start", "m2"): "done"})
    assert [step.kind for step in late_steps(diagnosed(cluster), cluster)] == ["node_mark"]


def test_a_preview_shows_the_marks_after_the_start_that_registers_the_node():
    cluster = captured("current", "healthy").allowing(frozenset({"node.register"}))
    for master in cluster.masters:
        nodes = tuple(each for each in master.controllers.nodes if each.name != "m2")
        cluster = changed(cluster, master.name, "controllers", nodes=nodes)
    assert [step.kind for step in diagnosed(cluster).steps] == ["node_register"]
    started = replace(cluster, predicted=frozenset({("kubelet_start", "m2")}))
    assert [step.kind for step in diagnosed(started).steps] == ["node_mark"]


@pytest.mark.needs("curl")
def test_the_probe_tells_a_node_that_kubeadm_has_written_to(shell, tmp_path):
    record = recorded("runc")
    for number, manager in enumerate(("kubeadm", "kubelet")):
        meta = record["node"]["rows"][0]["object"]["metadata"]
        meta |= {"annotations": {}, "managedFields": [{"manager": manager}]}
        (folder := tmp_path / str(number)).mkdir()
        assert probed(shell, folder, record)[0].placement.is_by_kubeadm is (manager == "kubeadm")


def test_the_step_waits_for_the_node_and_keeps_its_other_taints(shell, tmp_path):
    def node(version, *taints):
        return 200, json.dumps(
            {"metadata": {"resourceVersion": version}, "spec": {"taints": taints}}, separators=(",", ":")
        )

    machine, own = Machine(tmp_path, shell), {"key": OLD, "effect": "NoSchedule"}
    other = {"key": "node.kubernetes.io/not-ready", "effect": "NoExecute"}
    machine.answers({"GET /api/v1/nodes/m1": [(404, "{}"), node("7"), node("8", other, own)]})
    machine.answers({"PATCH /api/v1/nodes/m1": [(409, "{}"), (200, "{}")]})
    answer = machine.run("node_mark.sh", mark="m1", labels=NEW, taints=f"{NEW}\n{OLD}", omitted="")
    assert (answer.done, answer.changed) == (True, True), answer
    assert json.loads(machine.asked("PATCH")[-1].split(" ", 2)[2]) == {
        "metadata": {"resourceVersion": "8", "labels": {NEW: ""}},
        "spec": {"taints": [other, own, {"key": NEW, "effect": "NoSchedule"}]},
    }
