"""No repair brings back a manifest from before an upgrade, whichever source has it. The cluster runs v1.36.3."""

from __future__ import annotations

import gzip
from dataclasses import replace

import pytest
from builders.backups import entry, with_backup
from builders.captured import FIXTURES, captured, changed
from builders.kubeadm_files import written
from builders.small_steps import Machine as Shell
from builders.upgrades import NEW, OLD, ORDER, before, with_manifest
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.upgrade import fitting
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.backup import BACKUP, Machine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.history import History
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.mirror_pods import MirrorPod, Stored
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_gateway import coded
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.edits import reverts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.edits.config_ways import RevertCandidate
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.lost_files.put_back_apply import apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.nodes import node_rebuild_apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import KINDS, Refuse, load
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.observe import unreachable

API, FOLDER = "kube-apiserver", "/etc/kubernetes/manifests"
HEALTHY = captured("current", "healthy")


def with_mirror(cluster, component, *images):
    """Return the cluster in which m1's data has mirror pods with these images, the newest first."""
    pods = tuple(MirrorPod("pod", 0, 0, f"spec: {{containers: [{{image: '{image}'}}]}}") for image in images)
    first = replace(cluster.nodes[0], history=History(stored=Stored({component: pods})))
    return replace(cluster, nodes=(first, *cluster.nodes[1:]))


def with_images(cluster, host, images):
    for name in ORDER[1:]:
        cluster = with_manifest(cluster, host, name, images.get(name))
    return cluster


LOST = with_images(before(), "m1", {})
LATER = {name: image.replace("1.37", "1.38") for name, image in NEW.items()}


@pytest.mark.parametrize(
    ("cluster", "oldest"),
    [
        pytest.param(before(), "1.36", id="no upgrade"),
        pytest.param(with_mirror(LOST, API, NEW[API], OLD[API]), "1.37", id="its mirror pod is new"),
        pytest.param(with_mirror(LOST, API, OLD[API], NEW[API]), "1.36", id="kubeadm has gone back"),
        pytest.param(changed(LOST, "m1", "upgrade", running={API: "1.37.2"}), "1.37", id="its process is new"),
        pytest.param(with_manifest(before(), "m1", ORDER[2], NEW[ORDER[2]]), "1.37", id="its controller is new"),
        pytest.param(with_manifest(before(), "m1", API, NEW[API]), "1.36", id="a mistyped image has not run"),
        pytest.param(with_images(with_images(LOST, "m2", NEW), "m3", NEW), "1.37", id="all others are new"),
        pytest.param(with_images(LOST, "m2", NEW), "1.36", id="an old one still runs"),
        pytest.param(with_images(with_images(before(), "m2", NEW), "m3", NEW), "1.36", id="it is the last in turn"),
        pytest.param(with_images(before(), "m2", LATER), "1.37", id="it is two versions behind"),
        pytest.param(with_images(before(1), "m1", {}), None, id="nothing tells"),
    ],
)
def test_the_oldest_api_server_that_may_start(cluster, oldest):
    assert fitting.oldest_versions(cluster.node("m1"), cluster).get(API) == oldest


def test_the_oldest_etcd_that_may_start():
    cluster = before()
    assert fitting.oldest_versions(cluster.node("m1"), cluster)["etcd"] == "3.6"
    for newer in (with_mirror(cluster, "etcd", NEW["etcd"]), changed(cluster, "m3", "upgrade", etcd_data="3.7")):
        assert fitting.oldest_versions(newer.node("m1"), newer)["etcd"] == "3.7"


@pytest.mark.parametrize(
    ("name", "text", "is_too_old"),
    [
        (f"{API}.yaml", written(33, API), True),
        ("api.manifest", written(33, API), True),
        ("etcd.yml", written(33, "etcd"), True),
        (f"{API}.yaml", written(34, API), False),
        (f"{API}.yaml", written(34, API).replace("v1.34.", "v1.34.0-"), False),
        (
            "etcd.yaml",
            written(34, "etcd").replace("  containers:\n", "  containers:\n  - {name: a, image: etcd:3.4.0}\n"),
            False,
        ),
        ("shop.yaml", written(33, "etcd").replace("name: etcd\n", "name: shop\n"), False),
        ("kube-scheduler.yaml", written(33, "kube-scheduler"), False),
        ("etcd.yaml", "\0", False),
    ],
    ids=lambda value: str(value)[:20],
)
def test_which_manifests_are_too_old(name, text, is_too_old):
    assert bool(fitting.why_too_old(f"{FOLDER}/{name}", text, {API: "1.34", "etcd": "3.6"})) is is_too_old


def answering(text, data=""):
    def node(script, args, host):
        if script == "data_version":
            assert args["data_dir"] == "/var/lib/etcd"
            return f"@value etcd_data {data}\n@done\n"
        return f"@value piece {coded(text)}\n@done\n" if script == "file_copy" else ""

    return Work(node)


def restoring(kind, component, text, oldest):
    path = f"{FOLDER}/{component}.yaml"
    if kind == "directory_restore":
        return planned(kind, {"manifests": [{"path": path, "text": text}], "source": BACKUP, "oldest": oldest})
    image = next(line.split()[-1] for line in text.splitlines() if " image: " in line)
    lost = {"component": component, "path": path, "size": 0, "peer": "", "source": "/a", "etcd": {}, "image": image}
    return planned(kind, {"manifests": [lost], "oldest": oldest})


@pytest.mark.parametrize("kind", ["directory_restore", "manifest_restore"])
@pytest.mark.parametrize(
    ("component", "oldest", "data"), [("etcd", {}, "3.5 3.6"), ("etcd", {"etcd": "3.6"}, ""), (API, {API: "1.34"}, "")]
)
def test_only_the_manifest_from_after_the_upgrade_is_written(kind, component, oldest, data):
    work = answering(written(33, component), data)
    with pytest.raises(StepRefused, match="is older than"):
        list(apply(work, restoring(kind, component, written(33, component), oldest)))
    assert ("file_put", "m1") not in work.asked
    work = answering(written(34, component), data)
    list(apply(work, restoring(kind, component, written(34, component), oldest)))
    assert ("file_put", "m1") in work.asked


def test_a_node_that_does_not_tell_the_version_of_its_data_gets_no_etcd():
    work = Work(lambda script, args, host: "@failed timed out\n" if script == "data_version" else "")
    with pytest.raises(StepRefused, match="could not be read"):
        list(apply(work, restoring("directory_restore", "etcd", written(34, "etcd"), {})))


def test_the_version_is_read_from_the_database(shell, tmp_path):
    node, database = Shell(tmp_path, shell), tmp_path / "member/snap/db"
    assert node.run("data_version.sh", data_dir=tmp_path).done
    database.parent.mkdir(parents=True)
    database.write_bytes(gzip.decompress((FIXTURES.parent / "etcd/snapshot.db.gz").read_bytes()))
    assert "3.6" in node.run("data_version.sh", data_dir=tmp_path).values["etcd_data"].split()


def saved(minor, name="m1"):
    texts = {f"{FOLDER}/{component}.yaml": written(minor, component) for component in ORDER[:2]}
    entries = (entry(path, text.encode(), form="manifest", text=text) for path, text in texts.items())
    return Machine(name, hostname=name, node_name=name, manifests_dir=FOLDER, entries=tuple(entries))


@pytest.mark.parametrize(("minor", "is_from_backup"), [(36, True), (34, False)])
def test_a_blank_master_beside_upgraded_ones_is_not_rebuilt_from_an_older_backup(minor, is_from_backup):
    first = HEALTHY.nodes[0]
    blank = replace(unreachable(first.name, first.groups, "no kubelet", first.seen_at), is_bare=True)
    cluster = replace(HEALTHY, nodes=(blank, *HEALTHY.nodes[1:]), allow=frozenset(["node.rebuild=m1"]))
    for peer in ("m2", "m3"):
        cluster = changed(cluster, peer, "apiserver", listening=False, readyz=0)
    (step,) = (step for step in diagnosed(with_backup(cluster, saved(minor))).steps if step.kind == "node_rebuild")
    assert (step.args["source"] == BACKUP, step.args["oldest"]) == (is_from_backup, {API: "1.36"})


def test_a_rebuild_writes_nothing_beside_newer_data(monkeypatch):
    machine = saved(33)
    files = [(file, file.text.encode()) for file in machine.entries]
    monkeypatch.setattr(node_rebuild_apply, "_saved", lambda work, host: (machine, files))
    work = answering("", "3.6")
    step = planned("node_rebuild", {"source": BACKUP, "keeps_etcd": False, "do": "check", "oldest": {}})
    with pytest.raises(StepRefused, match="is older than"):
        list(node_rebuild_apply.apply(work, step))
    assert [script for script, __ in work.asked] == ["machine_put", "data_version"]


@pytest.mark.parametrize(("now", "earlier", "is_refused"), [(36, 34, True), (37, 36, False), (34, 34, False)])
def test_a_revert_does_not_bring_an_older_api_server_back(now, earlier, is_refused):
    path = f"{FOLDER}/{API}.yaml"
    cluster = with_manifest(HEALTHY, "m1", API, fitting.image_in(path, written(now, API))[1])
    way = RevertCandidate("return to the backup", {path: written(earlier, API)})
    assert reverts._starts_older_version(way, cluster.node("m1"), cluster) is is_refused


def test_the_copy_that_has_the_new_api_server_is_not_moved_away():
    cluster = with_manifest(HEALTHY, "m1", API, OLD[API].replace("1.36", "1.35"))
    pods = cluster.node("m1").kubelet.pods
    (own,) = (pod for pod in pods if API in pod.path)
    copy = replace(own, path=f"{own.path}.bak", image=OLD[API], digest="other")
    cluster = changed(
        replace(cluster, allow=frozenset(["kubelet.manifest_shadowed"])), "m1", "kubelet", pods=(*pods, copy)
    )
    load()
    with pytest.raises(Refuse, match="is older than"):
        KINDS["manifest_copy_remove"].plan(cluster.node("m1"), cluster, ())
