"""An edit with which a component has since worked is no suspect."""

from __future__ import annotations

import hashlib
import os
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.probe_functions import probe_section

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.edits.changed import with_changes
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.edits.changes import changes_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.edits.worked import has_worked_with
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.history import (
    ConfigFile,
    History,
    LongRun,
    Peer,
    Process,
    parse,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.runtime.container_starts import ContainerStart
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import with_repairs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.what_changed import what_changed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Diagnosis, Finding

HEALTHY = captured("current", "healthy")
NOW = int(HEALTHY.node("w1").host.node_time)
EDITED = NOW - 1000
PATH = "/etc/containerd/config.toml"
USUAL = "version = 2\n[plugins.cri]\n"


def config(text):
    return ConfigFile(PATH, "toml", "ok", hashlib.sha256(text.encode()).hexdigest(), EDITED, text)


def start(after, restarts=0):
    return ContainerStart(EDITED + after, "shop/web", "1-2", "web", restarts)


def run(began, ended=None, has_failed=False):
    return LongRun(EDITED + began, 0 if ended is None else EDITED + ended, has_failed)


@pytest.mark.parametrize(
    ("runs", "starts", "has_worked"),
    [
        pytest.param([run(0)], [start(20)], True, id="a new pod"),
        pytest.param([run(10, 500)], [start(-900), start(20, 1)], True, id="a pod is back after a boot"),
        pytest.param([run(10, 200)], [start(20, 1)], True, id="its earlier link is gone"),
        pytest.param([run(10)], [start(20, 9)], True, id="it has run for longer than a back-off"),
        pytest.param([run(10), run(-9_000_000)], [start(20)], True, id="then a dead battery"),
        pytest.param([run(0)], [start(-20)], False, id="only stayed up"),
        pytest.param([run(-50)], [start(20)], False, id="the file was not read yet"),
        pytest.param([run(-50, 30), run(40)], [start(20)], False, id="the run before started the pod"),
        pytest.param([run(0)], [start(20), start(90, 1)], False, id="the pod is killed"),
        pytest.param([run(0)], [start(800, 7)], False, id="the pod is in its back-off"),
        pytest.param([run(0, 200, True), run(210)], [start(220)], False, id="the component is killed later"),
        pytest.param([run(990)], [start(995)], False, id="just started"),
    ],
)
def test_working_is_more_than_staying_up(runs, starts, has_worked):
    history = History(now=NOW, runs={"runtime": tuple(runs)}, pod_starts=tuple(starts))
    assert has_worked_with(history, "runtime", config(USUAL)) == has_worked


@pytest.mark.parametrize(("boot", "has_worked"), [(-100, False), (5, True)])
def test_a_unit_is_only_in_force_after_a_boot(boot, has_worked):
    history = History(now=NOW, runs={"kubelet": (run(10),)}, pod_starts=(start(20),), boots=(EDITED + boot,))
    assert has_worked_with(history, "kubelet", replace(config(USUAL), form="unit")) == has_worked


@pytest.mark.parametrize(("component", "has_worked"), [("kube-apiserver", True), ("kube-scheduler", False)])
def test_a_start_proves_only_the_components_that_it_needs(component, has_worked):
    history = History(now=NOW, processes={component: Process(EDITED + 5)}, pod_starts=(start(20),))
    assert has_worked_with(history, component, config(USUAL)) == has_worked


def outcome(finding, started):
    """Whether the finding hints at the edit, the report shows it, and its revert is offered."""
    edited = config(f'{USUAL}  sandbox_image = "mirror.example/pause:3"\n  driver = "systemd"\n')
    history = History(
        {"runtime": (edited,)},
        now=NOW,
        runs={"runtime": (run(0),)},
        pod_starts=(start(started),),
        peers={"runtime": Peer("m1", (config(USUAL),))},
    )
    cluster = replace(HEALTHY, nodes=tuple(replace(n, history=history) if n.name == "w1" else n for n in HEALTHY.nodes))
    (told,) = findings = with_changes((finding,), cluster)
    (shown,) = what_changed(Diagnosis(findings, (), (), ()), cluster)
    __, refusals = plan(cluster, with_repairs(cluster, findings))
    return PATH in told.summary, bool(shown.files), any(each.consent == "config.revert" for each in refusals)


def test_an_edit_that_has_worked_is_neither_named_nor_shown_nor_offered():
    finding = Finding("node.not_ready", "w1", "critical", "w1 is not Ready", ("systemd has no opinion",))
    assert outcome(finding, started=-20) == (True, True, True)
    assert outcome(finding, started=20) == (False, False, False)


@pytest.mark.parametrize(("code", "is_offered"), [("etcd.member_unreachable", True), ("etcd.manifest_broken", False)])
def test_no_edit_of_another_file_damages_a_manifest(code, is_offered):
    finding = Finding(code, "w1", "critical", "etcd does not run", ("mirror.example/pause:3",))
    assert outcome(finding, started=-20)[2] is is_offered


@pytest.mark.parametrize(("name", "is_suspect"), [("zz-kuberevive-TasksMax.conf", False), ("20-limits.conf", True)])
def test_a_drop_in_of_a_repair_is_no_suspect(name, is_suspect):
    path = f"/etc/systemd/system/containerd.service.d/{name}"
    history = History(
        {"runtime": (replace(config("[Service]\nTasksMax=infinity\n"), path=path, form="unit"),)}, now=NOW
    )
    cluster = replace(HEALTHY, nodes=tuple(replace(n, history=history) if n.name == "w1" else n for n in HEALTHY.nodes))
    assert (path in changes_of(cluster, cluster.node("w1"), "runtime").recent) == is_suspect


def test_it_stays_a_suspect_for_a_failure_that_names_it():
    finding = Finding("runtime.image_missing", "w1", "critical", "no image", quoted=("mirror.example/pause:3",))
    assert outcome(finding, started=20) == (True, True, True)


def test_it_stays_a_suspect_for_what_a_start_does_not_prove():
    assert outcome(Finding("node.logs_unavailable", "w1", "critical", "no logs"), started=20)[:2] == (True, True)


@pytest.mark.parametrize(
    ("component", "form", "usual", "own"),
    [
        ("kubelet", "yaml", "cgroupDriver: cgroupfs\n", "typo: 1\ncgroupDriver: systemd\n"),
        ("runtime", "toml", USUAL, f"typo = 1\n{USUAL}[plugins.cri.runtimes.runc.options]\n  SystemdCgroup = true\n"),
    ],
)
def test_a_later_edit_does_not_make_the_right_cgroup_driver_a_suspect(component, form, usual, own):
    files = [(replace(config(text), form=form),) for text in (own, usual)]
    history = History({component: files[0]}, now=NOW, peers={component: Peer("m1", files[1])})
    cluster = changed(HEALTHY, "w1", "kubelet", has_cgroup_v2=True)
    cluster = replace(cluster, nodes=tuple(replace(n, history=history) if n.name == "w1" else n for n in cluster.nodes))
    assert [each.key for __, each in changes_of(cluster, cluster.node("w1"), component).suspects] == ["typo"]


def test_only_pods_of_the_api_with_an_address_count(shell, tmp_path):
    (tmp_path / "var/log/containers").mkdir(parents=True)
    for name, uid, network in (("web", "1-a", ""), ("proxy", "2-b", " (host network)"), ("static", "3c", "")):
        link = tmp_path / f"var/log/containers/{name}_shop_main-0f.log"
        link.symlink_to(f"/logs/shop_{name}_{uid}/main/12.log")
        os.utime(link, (1234, 1234), follow_symlinks=False)
        (tmp_path / "pods" / uid).mkdir(parents=True)
        (tmp_path / "pods" / uid / "etc-hosts").write_text(f"# Kubernetes-managed hosts file{network}.\n")
    script = f"KUBELET_ROOT={tmp_path}; kr_out starts kr_container_starts; kr_out networked kr_networked_pods"
    found = parse(probe_section(shell, script, root=tmp_path)).pod_starts
    assert found == (ContainerStart(1234, "shop/web", "1-a", "main", 12),)
