"""The sites at which the handling of upgrades would hurt: other processes, earlier upgrades, and files put back."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.captured import changed
from builders.diagnosed import diagnose
from builders.kubeadm_files import written
from builders.upgrades import NEW, ORDER, before, read_as, upgraded, with_manifest
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.edits.changes import (
    Changes,
    ConfigFile,
    Reference,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.edits.config_diff import differences
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.edits.failure import Failure, Place
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.upgrade import signs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.upgrade.fitting import fitting_manifest
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.upgrade.progress import (
    next_command,
    upgrade_of,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.upgrade.version_table import version_table
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.history import History
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.upgrade.upgrade import Directory, UpgradeSigns
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.edits import reverts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.edits.config_ways import ConfigProblem
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.visits import order
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo import run_undo
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

FINISH = "upgrade.finish"
DAY = 86400


def found(cluster):
    return [finding.id for finding in diagnose(cluster)[0]]


def steps_of(cluster):
    return plan(cluster, diagnose(cluster)[0])[0]


def finished(age=600, masters=1):
    """A cluster whose control plane and add-ons are new, and whose kubelets are old."""
    cluster = before(masters)
    for master in cluster.masters:
        cluster = upgraded(cluster, master.name, 4, wrote_config=True, age=age)
    proxy = {"kube-proxy": "registry.k8s.io/kube-proxy:v1.37.2"}
    return read_as(cluster, configured="1.37.2", addons=proxy, kubeadm_age=age + 3000)


def between_nodes(*allow):
    return read_as(upgraded(before(allow=allow), "m1", 4, wrote_config=True), configured="1.37.2")


def test_a_kubeadm_that_has_left_no_trace_is_offered_and_finished_on_request():
    assert found(between_nodes()) == []
    assert version_table(between_nodes()).next_step.endswith(f"with the consent {FINISH}")
    assert [step.id for step in steps_of(between_nodes(FINISH))] == ["upgrade_finish@m2"]
    assert FINISH not in version_table(read_as(between_nodes(), installer="Kubespray")).next_step


@pytest.mark.parametrize("stopped", ["m2", "m3"])
@pytest.mark.parametrize("is_reversed", [False, True])
def test_one_run_visits_the_nodes_in_the_order_in_which_they_are_due(stopped, is_reversed):
    cluster = upgraded(before(allow=[FINISH]), stopped, 2)
    cluster = replace(cluster, nodes=cluster.nodes[::-1]) if is_reversed else cluster
    assert tuple(order(diagnosed(cluster))["upgrade"]) == upgrade_of(cluster).due


def test_before_1_28_only_apply_upgrades_the_add_ons():
    cluster = between_nodes()
    upgrade = replace(upgrade_of(cluster), target=(1, 37, 2), stopped={"m2": "before the add-ons"}, waiting=())
    assert next_command(cluster.node("m2"), cluster, upgrade) == "kubeadm upgrade node"
    images = {name: image.replace("v1.37.2", "v1.27.2") for name, image in NEW.items()}
    cluster = upgraded(cluster, "m1", 4, wrote_config=True, new=images)
    upgrade = replace(upgrade, target=(1, 27, 2), configured=(1, 27, 2))
    assert next_command(cluster.node("m2"), cluster, upgrade) == "kubeadm upgrade apply v1.27.2"


@pytest.mark.parametrize(("age", "is_api_read"), [(600, True), (90 * DAY, True), (90 * DAY, False)])
def test_a_configuration_of_the_kubelet_that_was_moved_back_is_no_stopped_upgrade(age, is_api_read):
    cluster = finished(age) if is_api_read else read_as(finished(age), addons={}, configured="")
    config = replace(cluster.node("m1").kubelet.config, mtime=1)
    assert upgrade_of(changed(cluster, "m1", "kubelet", config=config)).stopped == {}


def test_a_kubelet_that_reads_another_file_is_no_stopped_upgrade():
    cluster = read_as(upgraded(before(), "m1", 4, has_ended=True), configured="1.37.2")
    config = replace(cluster.node("m1").kubelet.config, path="/etc/kubernetes/kubelet-config.yaml")
    assert upgrade_of(changed(cluster, "m1", "kubelet", config=config)).stopped == {}


def test_a_cut_before_kubeadm_has_written_the_saved_configuration_is_still_found():
    cluster = between_nodes()
    config = replace(cluster.node("m1").kubelet.config, mtime=1)
    assert "m1" in upgrade_of(changed(cluster, "m1", "kubelet", config=config)).stopped


def test_images_that_were_patched_by_hand_do_not_reopen_an_earlier_upgrade():
    cluster = finished(90 * DAY)
    for component in ORDER[1:]:
        cluster = with_manifest(cluster, "m1", component, NEW[component].replace("v1.37.2", "v1.37.5"))
    assert upgrade_of(cluster).stopped == {}


@pytest.mark.parametrize("component", ORDER)
def test_the_leftovers_of_a_first_try_bring_no_old_version_back(component):
    cluster = finished()
    stale = Directory("kubeadm-upgraded-manifests0", 900, NEW)
    cluster = changed(cluster, "m1", "upgrade", directories=(*cluster.node("m1").upgrade.directories, stale))
    cluster = with_manifest(changed(cluster, "m1", "runtime", plane_images=("etcd:3.7.1-0",)), "m1", component, None)
    fitting = fitting_manifest(cluster.node("m1"), cluster, component)
    assert (fitting.image, fitting.is_between_moves) == (NEW[component], False)


def test_a_kubeadm_on_a_worker_does_not_hide_where_the_control_plane_has_stopped():
    cluster = changed(upgraded(before(allow=[FINISH]), "m1", 2), "w1", "kubelet", upgrade=UpgradeSigns(7, 2 * DAY))
    assert [step.id for step in steps_of(cluster)] == ["upgrade_finish@m1"]
    assert version_table(cluster).state == "stopped"


def test_the_table_names_a_kubeadm_that_hangs():
    cluster = changed(upgraded(before(), "m1", 2), "m1", "kubelet", upgrade=UpgradeSigns(7, 7200))
    assert "end process 7 on m1" in version_table(cluster).next_step


def test_ansible_on_a_node_of_kubespray_is_only_an_upgrade_if_one_is_open():
    broken = with_manifest(read_as(finished(90 * DAY, 3), installer="Kubespray"), "m1", "kube-apiserver", "")
    broken = changed(broken, "m2", "upgrade", installer_runs=True)
    assert "apiserver.manifest_broken@m1" in found(broken)
    assert found(changed(broken, "m2", "upgrade", kubeadm="1.38.0")) == []
    assert found(changed(upgraded(before(), "m1", 2), "m1", "upgrade", installer_runs=True)) == []


def test_no_run_is_undone_while_kubeadm_runs():
    cluster = changed(before(), "m2", "kubelet", upgrade=UpgradeSigns(7, 60))
    work = Work(lambda *__: "")
    work.store.node = cluster.node
    step = Step("run_undo", "host", "m1", "undo", (), {"run": "run1", "named": ["all"]})
    with pytest.raises(StepRefused, match="an upgrade is running on m2"):
        list(run_undo.apply(work, step, cluster))
    assert work.asked == []


@pytest.mark.parametrize(("fault", "is_due"), [("none", False), ("lost", True), ("down", True)])
def test_the_version_of_the_data_is_read_for_a_broken_etcd_long_after_an_upgrade(fault, is_due):
    cluster = changed(before(), "m1", "kubelet", upgrade=UpgradeSigns(newest="kubeadm-kubelet-config1"))
    if fault == "lost":
        cluster = with_manifest(cluster, "m1", "etcd", None)
    elif fault == "down":
        cluster = changed(cluster, "m1", "etcd", listening=False, status=None)
    assert not signs.has_signs(cluster)
    assert signs.needs_versions(cluster) is is_due


@pytest.mark.parametrize(("data", "is_reverted"), [("3.5", True), ("3.6", False)])
def test_no_revert_gives_etcd_an_image_that_is_older_than_its_data(monkeypatch, data, is_reverted):
    saved = written(33, "etcd")
    (line,) = (number for number, text in enumerate(saved.splitlines(), 1) if " image: " in text)
    file = ConfigFile("/m/etcd.yaml", "manifest", "ok", "0", 1, saved.replace("/etcd:3.5.", "/etcd:3.6.9"))
    reference = Reference("backup", "/root/etcd.yaml", (file.path,), tuple(differences(file, saved)))
    failure = Failure("etcd", "", places=(Place(file.path, line, "image"),))
    trouble = ConfigProblem(Changes((file,), references=(reference,), recent=(file.path,)), failure)
    monkeypatch.setattr(reverts, "trouble_of", lambda *__: trouble)
    cluster = read_as(before(), etcd_data=data)
    cluster = replace(cluster, nodes=tuple(replace(node, history=History()) for node in cluster.nodes))
    assert bool(reverts.reverts(cluster, "m1", "etcd")) is is_reverted


def test_the_previews_name_all_that_the_steps_move_or_write():
    def paths(*allow):
        (step,) = steps_of(upgraded(before(1, allow), "m1", 1))
        return [change.path for change in registry.KINDS[step.kind].files(step.args)]

    assert paths("upgrade.go_back") == ["/etc/kubernetes/tmp/kubeadm-upgraded-manifests1"]
    assert "/var/lib/kubelet/instance-config.yaml" in paths(FINISH)
