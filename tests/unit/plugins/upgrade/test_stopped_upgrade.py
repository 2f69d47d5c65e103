"""Where an upgrade has stopped, what is planned about it, and the upgrades that must be left alone."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.upgrades import NEW, OLD, ORDER, before, read_as, upgraded, with_manifest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.upgrade.fitting import (
    fitting_manifest,
    with_image,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.upgrade.progress import (
    next_command,
    upgrade_of,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.upgrade.signs import has_signs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.upgrade.version_table import version_table
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_snapshots import Snapshot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.upgrade.upgrade import Directory, UpgradeSigns
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.page.page import as_html, as_markdown, page_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

FINISH, GO_BACK = "upgrade.finish", "upgrade.go_back"
APPLY, NODE = "kubeadm upgrade apply v1.37.2", "kubeadm upgrade node"
DAY = 86400


def complete(cluster, *hosts, **more):
    for host in hosts:
        cluster = upgraded(cluster, host, 4, wrote_config=True, **more)
    return read_as(cluster, configured="1.37.2")


def with_new_proxy(cluster):
    return read_as(cluster, addons={"kube-proxy": "registry.k8s.io/kube-proxy:v1.37.2"})


def found(cluster):
    return [finding.id for finding in diagnose(cluster)[0]]


def planned(cluster):
    steps, refusals = plan(cluster, diagnose(cluster)[0])
    return [step.id for step in steps], {f"{no.kind}@{no.host}": no for no in refusals}


def leftovers():
    """A cluster that was upgraded to v1.36.3 long ago, at the second try."""
    images = {name: image.replace("v1.36.3", "v1.35.1") for name, image in OLD.items()}
    directories = (
        Directory("kubeadm-upgraded-manifests1", 90 * DAY, OLD),
        Directory("kubeadm-backup-manifests-1", 90 * DAY, images),
    )
    return read_as(before(allow=[FINISH]), directories=directories)


GOING_WELL = {
    "only kubeadm is new": lambda: before(allow=[FINISH]),
    "between two nodes": lambda: complete(before(), "m1"),
    "before the last node": lambda: complete(before(), "m1", "m2"),
    "before the kubelets": lambda: with_new_proxy(complete(before(allow=[FINISH]), "m1", "m2", "m3")),
    "weeks before the kubelets": lambda: with_new_proxy(complete(before(), "m1", "m2", "m3", age=30 * DAY)),
    "without kube-proxy": lambda: read_as(complete(before(), "m1", "m2", "m3"), addons={}),
    "leftovers": leftovers,
    "a try that was given up": lambda: upgraded(before(allow=[FINISH]), "m1", 0, age=30 * DAY),
    "a reboot before the node's kubeadm": lambda: changed(
        changed(complete(before(), "m1"), "m2", "upgrade", boot_age=300), "m2", "upgrade", kubeadm_age=100
    ),
}


@pytest.mark.parametrize("case", GOING_WELL)
def test_an_upgrade_that_goes_well_gets_no_finding(case):
    assert found(GOING_WELL[case]()) == []


def test_the_table_names_the_next_step_of_an_upgrade_that_goes_well():
    assert version_table(GOING_WELL["between two nodes"]()).next_step.startswith(f"on m2, run {NODE}, or")
    assert version_table(GOING_WELL["before the kubelets"]()).next_step.startswith("upgrade the kubelets of m1, m2 and")
    assert version_table(leftovers()) is None


def test_only_an_open_upgrade_makes_the_read_due():
    healthy = captured("current", "healthy")
    finished = changed(healthy, "m1", "kubelet", upgrade=UpgradeSigns(newest="kubeadm-kubelet-config1"))
    assert not has_signs(healthy)
    assert not has_signs(finished)
    assert has_signs(changed(healthy, "m1", "kubelet", upgrade=UpgradeSigns(newest="kubeadm-backup-manifests-1")))
    assert has_signs(with_manifest(finished, "m2", "kube-scheduler", ""))
    workloads = tuple(replace(workload, tag="v1.35.1") for workload in healthy.node("m1").controllers.workloads)
    assert has_signs(changed(finished, "m1", "controllers", workloads=workloads))


@pytest.mark.parametrize(("runs_for", "is_found"), [(60, False), (7200, True)])
def test_nothing_gets_in_the_way_of_a_running_kubeadm(runs_for, is_found):
    cluster = upgraded(before(allow=[FINISH, "kubelet.manifest_missing"]), "m1", 2)
    cluster = with_manifest(cluster, "m1", "kube-apiserver", None)
    cluster = changed(cluster, "m1", "kubelet", upgrade=UpgradeSigns(pid=7, runs_for=runs_for))
    diagnosis = diagnosed(cluster)
    assert diagnosis.steps == ()
    assert ("apiserver.manifest_broken@m1" in found(cluster)) is is_found
    assert diagnosis.critical or diagnosis.unproven
    assert all("end process 7" in no.reason for no in diagnosis.refusals)
    assert bool(diagnosis.refusals) is is_found


STOPS = {
    "before its first manifest": (lambda: upgraded(before(), "m1", 0), ("m1", "m2", "m3"), APPLY),
    "after etcd, before kube-apiserver": (lambda: upgraded(before(), "m2", 1), ("m2", "m1", "m3"), APPLY),
    "before kube-controller-manager": (lambda: upgraded(complete(before(), "m1"), "m2", 2), ("m2", "m3"), NODE),
    "before kube-scheduler": (lambda: upgraded(before(1), "m1", 3), ("m1",), APPLY),
    "at kube-apiserver": (
        lambda: changed(upgraded(before(1), "m1", 2), "m1", "upgrade", running={"kube-apiserver": "1.36.3"}),
        ("m1",),
        APPLY,
    ),
    "before it uploaded kubeadm-config": (
        lambda: upgraded(before(), "m1", 4, has_ended=True),
        ("m1", "m2", "m3"),
        APPLY,
    ),
    "after the manifests, before the kubelet's configuration": (
        lambda: upgraded(complete(before(), "m1"), "m2", 4, has_ended=True),
        ("m2", "m3"),
        NODE,
    ),
    "before the add-ons": (lambda: complete(complete(before(), "m1", "m2"), "m3", age=60), ("m3",), NODE),
}


@pytest.mark.parametrize("step", STOPS)
def test_the_step_and_the_order_of_the_nodes(step):
    make, due, command = STOPS[step]
    cluster = make()
    upgrade = upgrade_of(cluster)
    assert (upgrade.span, upgrade.stopped, upgrade.due) == ("from v1.36.3 to v1.37.2", {due[0]: step}, due)
    commands = [next_command(cluster.node(host), cluster, upgrade) for host in due]
    assert commands == [command, *[NODE] * len(due[1:])]


@pytest.mark.parametrize(
    "change",
    [
        lambda cluster: changed(cluster, "m2", "upgrade", boot_age=300),
        lambda cluster: changed(cluster, "m1", "upgrade", finishing=("1.37.2",)),
        lambda cluster: complete(cluster, "m1", age=2 * DAY),
    ],
)
def test_an_upgrade_that_was_left_between_two_nodes_is_offered(change):
    cluster = change(complete(before(), "m1"))
    assert found(cluster) == ["kubelet.manifests_outdated@m2", "kubelet.manifests_outdated@m3"]
    assert {no.consent for no in planned(cluster)[1].values()} == {FINISH}


def test_an_upgrade_that_has_replaced_etcd_is_never_forgotten():
    cluster = read_as(upgraded(before(1), "m1", 1, age=30 * DAY), kubeadm_age=31 * DAY)
    assert upgrade_of(cluster).stopped == {"m1": "after etcd, before kube-apiserver"}


def test_the_nodes_are_finished_one_at_a_time():
    cluster = upgraded(before(allow=[FINISH]), "m2", 2)
    for host in ("m2", "m1", "m3"):
        (step,), refusals = plan(cluster, diagnose(cluster)[0])
        assert step.id == f"upgrade_finish@{host}"
        assert all(no.later for no in refusals)
        cluster = predict(cluster, [step])
    assert found(cluster) == []


def test_the_question_has_both_choices():
    early, late = (planned(upgraded(before(), "m1", moved))[1]["upgrade_finish@m1"] for moved in (1, 2))
    assert (early.consent, [(c.consent, c.playbook) for c in early.choices]) == (FINISH, [(GO_BACK, "")])
    assert (late.consent, [(c.consent, c.playbook) for c in late.choices]) == (FINISH, [(GO_BACK, "restore-etcd")])
    assert "every change in the cluster since that snapshot" in late.choices[0].loses


@pytest.mark.parametrize(
    ("facts", "reason"),
    [
        ({"kubeadm": "1.36.3"}, "kubeadm='1.37.2-*'"),
        ({"kubeadm": "1.38.0"}, "m1 has kubeadm v1.38.0"),
        ({"installer": "Kubespray"}, "run the upgrade of Kubespray again"),
        ({"configured": "1.37.9"}, "kubeadm-config has v1.37.9"),
    ],
)
def test_kubeadm_is_not_run_where_it_would_do_something_else(facts, reason):
    steps, refusals = planned(changed(upgraded(before(allow=[FINISH]), "m1", 2), "m1", "upgrade", **facts))
    assert steps == []
    assert reason in refusals["upgrade_finish@m1"].reason


def test_a_node_without_the_new_kubeadm_is_passed_over():
    cluster = read_as(complete(before(allow=[FINISH]), "m1"), finishing=("1.37.2",))
    steps, refusals = planned(changed(cluster, "m2", "upgrade", kubeadm="1.36.3"))
    assert steps == ["upgrade_finish@m3"]
    assert refusals["upgrade_finish@m2"].reason.endswith(f"or run {NODE} there")


@pytest.mark.parametrize("make", [lambda: before(allow=[FINISH]), leftovers])
def test_no_upgrade_is_started_for_an_image_that_was_set_by_hand(make):
    cluster = with_manifest(make(), "m1", "kube-scheduler", NEW["kube-scheduler"])
    assert "kubelet.upgrade_unfinished@m1" in found(cluster)
    assert planned(cluster) == ([], {})


@pytest.mark.parametrize(
    ("pulled", "age", "target"),
    [(("kube-apiserver:v1.37.1",), 60, (1, 37, 1)), (None, 60, (1, 37, 2)), ((), 60, None), (None, 7200, None)],
)
def test_the_target_of_empty_manifests_follows_from_the_images(pulled, age, target):
    staged = Directory("kubeadm-upgraded-manifests1", age, dict.fromkeys(ORDER[1:], ""))
    cluster = changed(read_as(before(1), directories=(staged,)), "m1", "runtime", plane_images=pulled)
    assert (upgrade_of(cluster) and upgrade_of(cluster).target) == target


def lost(component, *, is_moved_in, data="3.6", pulled=None):
    cluster = upgraded(before(), "m1", ORDER.index(component) + 1)
    backup, staged = cluster.node("m1").upgrade.directories
    if not is_moved_in:
        staged = replace(staged, images={**staged.images, component: ""})
    cluster = changed(cluster, "m1", "upgrade", directories=(backup, staged), etcd_data=data)
    cluster = changed(cluster, "m1", "runtime", plane_images=pulled)
    return with_manifest(cluster, "m1", component, "" if is_moved_in else None)


@pytest.mark.parametrize(
    ("component", "how", "image"),
    [
        ("kube-apiserver", {"is_moved_in": False}, OLD["kube-apiserver"]),
        ("kube-apiserver", {"is_moved_in": True}, NEW["kube-apiserver"]),
        ("etcd", {"is_moved_in": False}, OLD["etcd"]),
        ("etcd", {"is_moved_in": False, "data": "3.7"}, NEW["etcd"]),
        ("etcd", {"is_moved_in": True, "data": "3.7"}, NEW["etcd"]),
        ("etcd", {"is_moved_in": True, "pulled": ("etcd:3.7.1-0", "etcd:3.6.8-0")}, NEW["etcd"]),
        ("etcd", {"is_moved_in": True, "pulled": ("etcd:3.6.8-0",)}, OLD["etcd"]),
        ("etcd", {"is_moved_in": True, "data": ""}, None),
        ("etcd", {"is_moved_in": True, "data": "3.8"}, None),
    ],
)
def test_a_lost_manifest_gets_the_version_that_fits(component, how, image):
    cluster = lost(component, **how)
    fitting = fitting_manifest(cluster.node("m1"), cluster, component)
    assert (fitting and fitting.image) == image


def test_what_kubeadm_has_moved_away_comes_back_without_a_consent_and_not_from_a_peer():
    cluster = lost("kube-apiserver", is_moved_in=False)
    (step,) = (step for step in plan(cluster, diagnose(cluster)[0])[0] if step.kind == "manifest_restore")
    (manifest,) = step.args["manifests"]
    assert (step.consent, manifest["peer"]) == ("", "")
    assert manifest["source"] == "/etc/kubernetes/tmp/kubeadm-backup-manifests-1/kube-apiserver.yaml"


def test_a_manifest_that_the_operator_has_moved_away_stays_away():
    cluster = with_manifest(upgraded(before(), "m1", 2), "m1", "kube-apiserver", None)
    assert "manifest_restore@m1" not in planned(cluster)[0]


def test_the_backup_of_a_retry_is_chosen_by_its_version():
    cluster = lost("etcd", is_moved_in=False)
    newer = Directory("kubeadm-backup-manifests-0", 900, {"etcd": NEW["etcd"]})
    cluster = changed(cluster, "m1", "upgrade", directories=(*cluster.node("m1").upgrade.directories, newer))
    assert "manifests-0/" in fitting_manifest(cluster.node("m1"), cluster, "etcd").path


def test_an_etcd_that_kubeadm_has_taken_back_without_its_data_gets_the_new_image():
    cluster = changed(upgraded(before(), "m1", 0), "m1", "upgrade", etcd_data="3.7")
    assert "etcd.older_than_data@m1" not in found(cluster)  # it runs, so its tag says too little
    cluster = changed(cluster, "m1", "etcd", status=None, listening=False, linearizable=None)
    (step,) = (step for step in plan(cluster, diagnose(cluster)[0])[0] if step.kind == "manifest_restore")
    assert [manifest["image"] for manifest in step.args["manifests"]] == [NEW["etcd"]]


def test_a_newer_etcd_gets_no_flag_that_it_rejects():
    text = "    - --experimental-initial-corrupt-check=true\n    image: r/etcd:3.5.21-0\n"
    assert "--experimental" in with_image(text, "r/etcd:3.5.21-0", "r/etcd:3.6.5-0", "etcd")
    assert with_image(text, "r/etcd:3.5.21-0", "r/etcd:3.7.1-0", "etcd") == "    image: r/etcd:3.7.1-0\n"


def test_going_back_before_the_api_server_keeps_the_new_etcd():
    cluster = upgraded(before(allow=[GO_BACK]), "m1", 1)
    (step,), __ = plan(cluster, diagnose(cluster)[0])
    assert (step.id, step.args["manifests"]) == ("upgrade_undo@m1", [])
    assert step.args["staged"] == ["/etc/kubernetes/tmp/kubeadm-upgraded-manifests1"]
    assert found(predict(cluster, [step])) == []


def test_a_patch_upgrade_goes_back_with_its_api_server_last():
    patch = {name: image.replace("v1.36.3", "v1.36.9") for name, image in OLD.items()}
    cluster = upgraded(before(allow=[GO_BACK]), "m1", 3, new=patch)
    (step,), __ = plan(cluster, diagnose(cluster)[0])
    assert [saved["old_image"] for saved in step.args["manifests"]] == [
        OLD["kube-controller-manager"],
        OLD["kube-apiserver"],
    ]


@pytest.mark.parametrize(
    "make",
    [
        lambda: upgraded(before(), "m2", 2),
        lambda: upgraded(complete(before(), "m1"), "m2", 1),
        lambda: with_manifest(upgraded(before(), "m2", 2), "m2", "kube-apiserver", ""),
    ],
)
def test_nothing_goes_back_without_a_snapshot_once_a_newer_api_server_has_run(make):
    steps, refusals = planned(replace(make(), allow=frozenset([GO_BACK])))
    assert "upgrade_undo@m2" not in steps
    assert "may have written in the formats of v1.37.2" in refusals["upgrade_undo@m2"].reason


def with_snapshot(age, *allow, hosts=("m1",)):
    cluster = upgraded(complete(before(allow=[GO_BACK, *allow]), "m1"), "m2", 2)
    written = cluster.node("m1").host.node_time - age
    snapshot = Snapshot(path="/var/backups/etcd.db", size=4096 * 100 + 32, mtime=written, revision=5)
    for host in hosts:
        cluster = changed(cluster, host, "etcd", snapshots=(snapshot,), snapshot_named=True)
    return replace(cluster, settings={"kuberevive_etcd_restore": True, "kuberevive_etcd_snapshot": snapshot.path})


def test_all_nodes_go_back_with_an_earlier_snapshot_and_the_consent_to_restore_it():
    restore = "etcd.snapshot_restore=m1:/var/backups/etcd.db"
    assert planned(with_snapshot(DAY, restore))[0] == ["upgrade_undo@m1", "upgrade_undo@m2", "etcd_quorum_restore@m1"]
    steps, refusals = planned(with_snapshot(DAY))
    assert (steps, refusals["upgrade_undo@m2"].consent) == ([], restore)
    assert "older than the upgrade" in planned(with_snapshot(60, restore))[1]["upgrade_undo@m2"].reason
    newer_kubelet = changed(with_snapshot(DAY, restore), "w1", "kubelet", version="v1.37.2")
    assert "the kubelet of w1" in planned(newer_kubelet)[1]["upgrade_undo@m2"].reason


def with_newer_etcd(cluster, *hosts, version="3.7.1"):
    for host in hosts:
        cluster = changed(cluster, host, "etcd", status=replace(cluster.node(host).etcd.status, version=version))
    return cluster


RESTORES = [f"etcd.snapshot_restore={host}:/var/backups/etcd.db" for host in ("m1", "m3")]


@pytest.mark.parametrize("is_going_back", [True, False])
def test_no_snapshot_is_restored_on_a_member_that_the_older_ones_could_not_join(is_going_back):
    cluster = with_newer_etcd(with_snapshot(DAY, *RESTORES), "m1", "m2")
    steps, refusals = planned(cluster if is_going_back else replace(cluster, allow=frozenset(RESTORES)))
    assert steps == []
    assert "copy the snapshot to m3" in refusals["etcd_quorum_restore@m1"].reason


@pytest.mark.parametrize(
    ("newer", "version", "source"),
    [(("m1", "m2"), "3.7.1", "m3"), (("m1", "m2", "m3"), "3.7.1", "m1"), (("m1", "m2"), "3.6.99", "m1")],
)
def test_the_copy_of_a_snapshot_on_the_oldest_member_is_restored(newer, version, source):
    cluster = with_newer_etcd(with_snapshot(DAY, *RESTORES, hosts=("m1", "m3")), *newer, version=version)
    assert planned(cluster)[0] == ["upgrade_undo@m1", "upgrade_undo@m2", f"etcd_quorum_restore@{source}"]


@pytest.mark.parametrize(("age", "is_from_before"), [(700, False), (901, True)])
def test_a_snapshot_from_between_the_moves_of_kubeadm_is_not_from_before(age, is_from_before):
    cluster = with_snapshot(age, *RESTORES)
    config, backup = cluster.node("m1").upgrade.directories
    cluster = changed(cluster, "m1", "upgrade", directories=(config, replace(backup, apiserver_age=900)))
    assert ("upgrade_undo@m2" in planned(cluster)[0]) is is_from_before


def test_a_master_that_was_not_read_may_have_been_upgraded_before_the_snapshot():
    cluster = changed(with_snapshot(DAY, *RESTORES), "m1", "upgrade", directories=(), unread="timed out")
    assert "upgrade_undo@m2" not in planned(cluster)[0]


@pytest.mark.parametrize(
    ("own", "theirs", "goes_back"), [("3.6", "3.6", True), ("3.6", "3.7", False), ("", "3.7", False)]
)
def test_no_etcd_goes_back_if_the_data_of_another_member_is_newer(own, theirs, goes_back):
    cluster = upgraded(complete(before(allow=[GO_BACK]), "m1", "m2"), "m3", 1)
    cluster = changed(read_as(cluster, etcd_data=theirs), "m3", "upgrade", etcd_data=own)
    needs = replace(cluster.node("m3").kubelet.needs, absent_images=(NEW["etcd"],))
    cluster = changed(changed(cluster, "m3", "kubelet", needs=needs), "m3", "runtime", plane_images=None)
    assert ("upgrade_undo@m3" in planned(cluster)[0]) is goes_back


def test_every_form_of_the_report_has_the_table():
    running = {"etcd": "3.7.4", "kube-apiserver": "1.37.2", "kubelet": "1.36.3"}
    cluster = changed(upgraded(before(), "m1", 2), "m1", "upgrade", running=running, kubelet="1.37.2")
    diagnosis = diagnosed(cluster)
    text = " ".join(as_text(diagnosis, cluster, show="diagnosis").split())
    assert "has stopped on m1 before kube-controller-manager: node etcd API server controllers" in text
    assert "m1 3.7.4 (data 3.6) 1.37.2 1.36.3* 1.36.3* 1.36.3 (1.37.2 installed) 1.37.2" in text
    assert "kubeadm-config 1.36.3, kube-proxy 1.36.3*." in text
    page = page_of(diagnosis, cluster, run_id="run")
    assert "<td>3.7.4 (data 3.6)</td>" in as_html(page)
    assert "| `m1` | `3.7.4 (data 3.6)` | `1.37.2` |" in as_markdown(page)
