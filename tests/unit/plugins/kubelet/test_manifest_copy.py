"""The control plane has wrong or no manifests: stray copies, an interrupted upgrade, a generated manifest."""

from __future__ import annotations

import base64
import json
import os
import stat
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
import yaml
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.parsed import parsed_etcd
from builders.probe_functions import probe_section
from builders.putting import put_args
from builders.sealed import sealed_answer
from builders.small_steps import AT_ONCE, Machine
from builders.upgrades import OLD
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver.apiserver import ApiserverFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import EtcdFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_gateway import coded
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pod_needs import PodNeeds
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.runtime.runtime import parse as parse_runtime
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.upgrade.upgrade import Directory, UpgradeFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.kubelet.manifests.manifest_alone import (
    recovered,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.primitives.put_file.node_files import read
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Refusal, Step, facts_of

FOLDER = "/etc/kubernetes/manifests"
SCRIPTS = "manifest_copy_remove.sh"


def decided(name: str, exits: bool = True, etcd: bool = True) -> tuple[tuple[Step, ...], tuple[Refusal, ...]]:
    cluster = captured("current", "healthy")
    m1 = cluster.node("m1")
    kubelet, api = facts_of(m1, KubeletFacts), facts_of(m1, ApiserverFacts)
    copy = replace(next(pod for pod in kubelet.pods if "apiserver" in pod.path), path=f"{FOLDER}/{name}")
    if exits:
        api = replace(api, listening=False, started=0, readyz=0, log_written=api.now)
    member = replace(facts_of(m1, EtcdFacts), linearizable=etcd)
    m1 = replace(m1, kubelet=replace(kubelet, pods=(*kubelet.pods, copy)), apiserver=api, etcd=member)
    cluster = replace(cluster, nodes=(m1, *cluster.nodes[1:]))
    return plan(cluster, tuple(f for f in diagnose(cluster)[0] if f.code == "kubelet.manifest_shadowed"))


@pytest.mark.parametrize("name", ["kube-apiserver.yaml.bak", "kube-apiserver.yaml.812.2026-12-24@03:00:00~", "old"])
def test_the_copy_that_the_kubelet_runs_is_moved(name: str) -> None:
    (step,), refusals = decided(name)
    assert (step.kind, step.args["pods"][0]["copies"], refusals) == ("manifest_copy_remove", [f"{FOLDER}/{name}"], ())


def test_a_copy_is_not_blamed_if_it_does_not_run_or_the_api_server_does() -> None:
    assert decided("backup.yaml") == decided("kube-apiserver.yaml.bak", exits=False) == ((), ())


def test_etcd_is_repaired_first() -> None:
    steps, (refusal,) = decided("kube-apiserver.yaml.bak", etcd=False)
    assert (steps, "may exit with any manifest" in refusal.reason) == ((), True)


def with_copy(component: str, name: str, **differs: Any) -> Cluster:
    cluster = captured("current", "healthy")
    pods = facts_of(cluster.node("m2"), KubeletFacts).pods
    own = next(pod for pod in pods if pod.path.endswith(f"/{component}.yaml"))
    cluster = replace(cluster, allow=frozenset({"kubelet.manifest_shadowed"}))
    return changed(
        cluster, "m2", "kubelet", pods=(*pods, replace(own, path=f"{FOLDER}/{name}", digest="other", **differs))
    )


@pytest.mark.parametrize("component", ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"])
def test_a_backup_that_differs_is_moved_although_the_component_works(component: str) -> None:
    cluster = with_copy(component, f"{component}.yaml.bak")
    findings, _ = diagnose(cluster)
    assert [(f.id, f.severity) for f in findings] == [("kubelet.manifest_shadowed@m2", "critical")]
    assert [each["component"] for step in plan(cluster, findings)[0] for each in step.args["pods"]] == [component]
    assert [r.consent for r in plan(replace(cluster, allow=frozenset()), findings)[1]] == ["kubelet.manifest_shadowed"]
    for name in ("a.bak", "own.yaml"):  # it does not run, or it may be meant to
        assert [(f.severity, f.repair) for f in diagnose(with_copy(component, name))[0]] == [("warning", "")]


def test_etcd_is_never_forced_into_a_new_cluster_that_way() -> None:
    cluster = with_copy("etcd", "etcd.yaml.bak")
    own = facts_of(cluster.node("m2"), EtcdFacts).manifest
    assert own
    cluster = changed(cluster, "m2", "etcd", manifest=replace(own, content=f"{own.content}    - --force-new-cluster"))
    steps, (refusal,) = plan(cluster, diagnose(cluster)[0])
    assert (steps, "a cluster of its own" in refusal.reason) == ((), True)


@pytest.mark.parametrize("differs", [{"mounts": ("/var/lib/etcd-old",)}, {"image": "etcd:3.4"}])
def test_etcd_never_gets_other_data_or_another_version_that_way(differs: dict[str, Any]) -> None:
    cluster = with_copy("etcd", "etcd.yaml.bak", **differs)
    steps, (refusal,) = plan(cluster, diagnose(cluster)[0])
    assert (steps, "other data or another version" in refusal.reason) == ((), True)


@pytest.mark.parametrize("component", ["etcd", "kube-apiserver", "kube-scheduler"])
@pytest.mark.parametrize(
    ("newer", "works", "result"),
    [("true", "[ ! -e '{copy}' ]", "done"), ("true", "false", "moved back"), ("false", "true", "moved back")],
)
def test_it_stays_away_only_if_that_helps(
    shell: list[str], tmp_path: Path, *, component: str, newer: str, works: str, result: str
) -> None:
    manifest, copy = tmp_path / "a.yaml", tmp_path / "a.yaml (copy)"
    manifest.write_text("right")
    copy.write_text("wrong")
    test = {"etcd": "kr_reads_at() {", "kube-apiserver": "kr_ready_at() {", "kube-scheduler": "kr_is_new() { !"}[
        component
    ]
    asked = f"{AT_ONCE}\nkr_newer() {{ {newer}; }}\n{test} {works.format(copy=copy)}; }}"
    answer = Machine(tmp_path, shell).run(
        SCRIPTS, asked, manifest=manifest, copies=copy, component=component, voter="https://e"
    )
    assert result in ("done" if answer.done else answer.failure or str(answer.refused))
    assert (manifest.read_text(), copy.exists()) == ("right", not answer.done)
    assert Path(f"{answer.backup}/files{copy}" if answer.done else copy).read_text() == "wrong"


def test_the_target_of_a_linked_manifest_is_no_copy(shell: list[str], tmp_path: Path) -> None:
    manifest, target = tmp_path / "a.yaml", tmp_path / "a.yaml.v2"
    target.write_text("right")
    manifest.symlink_to(target)
    answer = Machine(tmp_path, shell).run(
        SCRIPTS, "kr_ready_at() { false; }", manifest=manifest, copies=target, component="etcd"
    )
    assert "are the same file" in str(answer.refused)
    assert manifest.read_text() == "right"


def with_saved(cluster: Cluster, component: str, image: str) -> Cluster:
    """Return the cluster in which kubeadm has saved a manifest of m2 with this image."""
    facts = UpgradeFacts(directories=(Directory("kubeadm-backup-manifests-1", 60, {component: image}),))
    return replace(cluster, nodes=tuple(replace(n, upgrade=facts) if n.name == "m2" else n for n in cluster.nodes))


@pytest.mark.parametrize(
    ("is_missing", "allow", "planned"), [(False, True, []), (True, False, []), (True, True, ["upgrade_undo"])]
)
def test_an_upgrade_is_undone_only_if_it_never_started(is_missing: bool, allow: bool, planned: list[str]) -> None:
    cluster, image = captured("current", "healthy"), "registry.k8s.io/kube-scheduler:v1.36.10"
    pods = tuple(
        replace(p, image=image) if "scheduler" in p.path else p for p in facts_of(cluster.node("m2"), KubeletFacts).pods
    )
    needs = PodNeeds(errors=(f'Back-off pulling image "{image}": ImagePullBackOff',) * is_missing)
    cluster = replace(
        changed(cluster, "m2", "kubelet", pods=pods, needs=needs), allow=frozenset(["kubelet.upgrade_undo"] * allow)
    )
    cluster = with_saved(cluster, "kube-scheduler", "registry.k8s.io/kube-scheduler:v1.36.3")
    findings, _ = diagnose(cluster)
    (root,) = (f for f in findings if not f.cause)
    step = "at kube-scheduler, whose new image is missing" if is_missing else "before kube-apiserver"
    assert (root.summary, root.severity == "critical") == (
        f"an upgrade of m2 from v1.36.3 to v1.36.10 has stopped {step}",
        is_missing,
    )
    assert [step.kind for step in plan(cluster, findings)[0]] == planned


@pytest.mark.parametrize("runtime", ["containerd", "docker"])
@pytest.mark.parametrize(
    ("digest", "listing", "is_undone"),
    [
        ("", "echo r:5000/kube-apiserver:v1.36.3", True),
        ("", "echo r:5000/kube-apiserver:v1.36.10", False),
        ("", "false", False),
        ("", "echo r:5000/pause:3.10", False),
        ("@sha256:ab", "echo r:5000/kube-apiserver@sha256:ab", False),
    ],
)
def test_an_upgrade_is_undone_while_its_pull_hangs(shell, tmp_path, runtime, digest, listing, is_undone) -> None:
    os.mknod(tmp_path / "socket", stat.S_IFSOCK)
    script = f"""KR_RUNTIME={runtime} KR_RUNTIME_STATE=active KR_SOCKET={tmp_path}/socket ETCD_MANIFEST= \
APISERVER_MANIFEST=/a
        kr_since() {{ :; }}; kr_is_new() {{ false; }}; kr_find_own() {{ false; }}; kr_limit() {{ {listing}; }}
        kr_val kind {runtime}; kr_runtime_store"""
    listed = parse_runtime(probe_section(shell, script)).plane_images
    cluster = changed(captured("current", "healthy"), "m2", "runtime", plane_images=listed)
    image, pods = f"r:5000/kube-apiserver:v1.36.10{digest}", facts_of(cluster.node("m2"), KubeletFacts).pods
    pods = tuple(replace(pod, image=image) if "apiserver" in pod.path else pod for pod in pods)
    cluster = changed(cluster, "m2", "apiserver", listening=False, readyz=0)  # the old process has not ended yet
    cluster = replace(changed(cluster, "m2", "kubelet", pods=pods), allow=frozenset(["kubelet.upgrade_undo"]))
    cluster = with_saved(cluster, "kube-apiserver", "r:5000/kube-apiserver:v1.36.3")
    assert ("upgrade_undo" in [step.kind for step in plan(cluster, diagnose(cluster)[0])[0]]) is is_undone


@pytest.mark.parametrize(
    ("component", "old", "new", "suffix"),
    [("etcd", "3.6.8-0", "3.7.1-0", ""), ("kube-scheduler", "v1.36.3-eks-1", "v1.36.4-eks-1", "-eks-1")],
)
def test_an_upgrade_of_etcd_or_of_a_vendors_images_is_undone(component: str, old: str, new: str, suffix: str) -> None:
    cluster, image = captured("current", "healthy"), f"registry.k8s.io/{component}:{new}"
    pods = tuple(
        replace(p, image=image if component in p.path else p.image + suffix)
        for p in facts_of(cluster.node("m2"), KubeletFacts).pods
    )
    needs = PodNeeds(errors=(f'Back-off pulling image "{image}": ImagePullBackOff',))
    cluster = replace(
        changed(cluster, "m2", "kubelet", pods=pods, needs=needs), allow=frozenset(["kubelet.upgrade_undo"])
    )
    old_image = f"registry.k8s.io/{component}:{old}"
    stopped = with_saved(cluster, component, old_image)
    (step,), _ = plan(stopped, diagnose(stopped)[0])
    (saved,) = step.args["manifests"]
    assert (saved["new_image"], saved["old_image"], saved["path"]) == (image, old_image, f"{FOLDER}/{component}.yaml")
    runs = changed(cluster, "m2", "kubelet", needs=PodNeeds())
    assert [f.code for f in diagnose(runs)[0]] == ["kubelet.upgrade_unfinished"] * (component != "etcd")


@pytest.mark.parametrize("listed", [(), None])
@pytest.mark.parametrize(("component", "new"), [("etcd", "3.7.1-0"), ("kube-scheduler", "v1.36.4")])
def test_a_node_that_has_lost_its_images_is_not_downgraded(component, new, listed) -> None:
    cluster, image = captured("current", "healthy"), f"registry.k8s.io/{component}:{new}"
    pods = facts_of(cluster.node("m2"), KubeletFacts).pods
    pods = tuple(replace(pod, image=image) if component in pod.path else pod for pod in pods)
    needs = PodNeeds(errors=tuple(f'Back-off pulling image "{pod.image}": ImagePullBackOff' for pod in pods))
    cluster = changed(changed(cluster, "m2", "kubelet", pods=pods, needs=needs), "m2", "runtime", plane_images=listed)
    cluster = replace(cluster, allow=frozenset(["kubelet.upgrade_undo"]))
    cluster = with_saved(cluster, component, OLD[component])
    assert "upgrade_undo" not in [step.kind for step in plan(cluster, diagnose(cluster)[0])[0]]


@pytest.mark.parametrize("ending", [".yaml.bak2", ".yaml.20240101", ".yaml-backup", "_bak.yaml"])
def test_any_name_that_begins_with_that_of_the_manifest_is_a_backup(ending: str) -> None:
    assert [f.id for f in diagnose(with_copy("etcd", f"etcd{ending}"))[0]] == ["kubelet.manifest_shadowed@m2"]


def test_nodes_that_an_upgrade_has_not_reached_are_reported() -> None:
    cluster = captured("current", "healthy")
    pods = facts_of(cluster.node("m2"), KubeletFacts).pods
    cluster = changed(
        cluster, "m2", "kubelet", pods=tuple(replace(p, image=p.image.replace("36.3", "36.10")) for p in pods)
    )
    findings, _ = diagnose(cluster)
    assert [(f.summary, f.severity) for f in findings] == [
        (f"the upgrade to v1.36.10 has not reached the control plane of {name} (v1.36.3)", "warning")
        for name in ("m1", "m3")
    ]
    assert plan(cluster, findings)[0] == ()


@pytest.mark.parametrize(
    ("secret", "flags", "is_refused"),
    [
        (b"k8s\0", "", False),
        (b"k8s:enc:aescbc:v1:a:", "", True),
        (b"k8s:enc:aescbc:v1:a:", "--encryption-provider-config=/e", False),
    ],
)
@pytest.mark.needs("openssl")
def test_kubeadm_gets_the_stored_configuration_and_must_keep_encryption(
    secret: bytes, flags: str, is_refused: bool
) -> None:
    config = {"apiVersion": "kubeadm.k8s.io/v1beta4", "kind": "ClusterConfiguration", "clusterName": "x" * 200}
    text = yaml.safe_dump(config).encode()
    record = (
        b"k8s\0\x0a\x14ClusterConfiguration\x12" + bytes((len(text) % 128 | 128, len(text) // 128)) + text + b"\x1a\0"
    )
    given: list[Any] = []

    def node(script: str, args: dict[str, Any], host: str) -> str:
        if script == "kubeadm_config_try":
            given.extend(yaml.safe_load_all(base64.b64decode(args["config"])))
            return sealed_answer(f"@value kube-apiserver {coded(f'pod {flags}')}", args["cert"])
        if script == "encryption_scan":
            return f"r {coded('a')} {coded(secret + bytes(60))} -\n@value revision 1\n@value next \n@done\n"
        response = json.dumps({"header": {}, "kvs": [{"value": coded(record)}]}) + "\n@http=200"
        return sealed_answer(f"@value reply_0 {coded(response)}", args["cert"]) if script == "etcd_call" else ""

    etcd = dict.fromkeys(("peer", "peer_endpoint", "peer_ca", "peer_cert", "peer_key"), "m1")
    of = {"component": "kube-apiserver", "address": "10.0.0.1", "port": 6443, "name": "m1", "etcd": etcd}
    of |= {"path": f"{FOLDER}/kube-apiserver.yaml", "conf_dir": "/etc/kubernetes", "version": "v1.36.3"}
    if is_refused:
        with pytest.raises(StepRefused, match="Secrets are encrypted"):
            recovered(Work(node), {**of, "mirror": "pod"})
        mirror = "pod --encryption-provider-config=/e"
        assert recovered(Work(node), {**of, "mirror": mirror}) == (mirror, "its mirror pod in the data of etcd")
    else:
        assert recovered(Work(node), of) == (f"pod {flags}", "kubeadm-config")
    assert (given[0], given[1]["localAPIEndpoint"]["advertiseAddress"]) == (config, "10.0.0.1")


def _etcd(tag: str, address: str = "10.0.0.1", flag: str = "--v") -> str:
    return (
        f"kind: Pod\nspec:\n  containers:\n  - image: r/etcd:{tag}\n    command: [etcd, '{flag}', "
        f"'https://{address}:2380']\n"
    )


@pytest.mark.parametrize(
    ("backup", "images", "source"),
    [
        (_etcd("3.6"), "r/etcd:3.6", "/saved"),
        (_etcd("3.5"), "r/etcd:3.6", "the defaults of kubeadm"),  # from before an upgrade
        (_etcd("3.6", "10.0.0.10"), "r/etcd:3.6", "the defaults of kubeadm"),
        (_etcd("3.6", flag="--force-new-cluster"), "r/etcd:3.6", "the defaults of kubeadm"),
        (_etcd("3.6")[:25], "r/etcd:3.6", "the defaults of kubeadm"),
        (_etcd("3.6"), "", ""),
        (_etcd("3.6"), "r/etcd:3.6 r/etcd:3.10", ""),
    ],
)
@pytest.mark.needs("openssl")
def test_the_only_etcd_gets_a_backup_of_its_version_and_address(backup: str, images: str, source: str) -> None:
    answers = {
        "kubeadm_config_try": f"@value etcd {coded(_etcd('3.6'))}",
        "manifest_backups": "@value backups /saved",
        "file_copy": f"@value piece {coded(backup)}",
        "image": f"@value images r/etcd:3.5 {images}",
    }

    def node(script: str, args: dict[str, Any], host: str) -> str:
        said = answers[script]
        return sealed_answer(said, args["cert"]) if script == "kubeadm_config_try" else f"{said}\n@done\n"

    work = Work(node)
    of = {
        "component": "etcd",
        "address": "10.0.0.1",
        "port": 6443,
        "name": "m1",
        "version": "v1.36.3",
        "repository": "r",
    }
    of |= dict.fromkeys(("path", "conf_dir", "runtime", "socket"), "x")
    if source:
        assert recovered(work, of) == (_etcd("3.6"), source)
    else:
        with pytest.raises(StepRefused, match=r"r/etcd:3\.6 is not the newest"):
            recovered(work, of)


def test_backups_of_runs_and_of_kubeadm_are_listed_by_age(shell: list[str], tmp_path: Path) -> None:
    names = [
        "tmp/kubeadm-backup-manifests-1/etcd.yaml",
        "vault/run0/files/m/etcd.yaml",
        "tmp/kubeadm-backup-manifests-2/etcd.yaml",
    ]
    for age, name in enumerate(names):
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).write_text("kind: Pod")
        os.utime(tmp_path / name, (0, 1000 - age))
    (tmp_path / names[2]).write_text("")
    answer = Machine(tmp_path, shell).run("manifest_backups.sh", path="/m/etcd.yaml", conf_dir=str(tmp_path))
    assert answer.values["backups"].split() == [str(tmp_path / name) for name in names[:2]]


@pytest.mark.parametrize(
    ("servers", "is_lost"),
    [("https://127.0.0.1:2379", True), ("https://[::1]:2379", True), ("https://etcd.example.org:2379", False)],
)
def test_the_only_control_plane_node_misses_the_manifest_of_its_own_etcd(servers: str, is_lost: bool) -> None:
    cluster = captured("current", "healthy")
    cluster = replace(cluster, nodes=(replace(cluster.node("m1"), etcd=parsed_etcd(present=False)),))
    cluster = changed(cluster, "m1", "kubelet", addresses=(("eth0", "10.77.1.11"),))
    cluster = changed(cluster, "m1", "apiserver", listening=False, readyz=0, etcd_servers=(servers,))
    findings = tuple(f for f in diagnose(cluster)[0] if f.code == "etcd.manifest_broken")
    both = "kubelet.manifest_missing kubelet.manifest_generated"  # the first alone would only lead to the second
    assert [r.consent for r in plan(cluster, findings)[1]] == [both] * is_lost
    allowed = replace(cluster, allow=frozenset({"kubelet.manifest_missing", "kubelet.manifest_generated"}))
    planned = [
        (m["component"], m["name"], m["version"]) for s in plan(allowed, findings)[0] for m in s.args["manifests"]
    ]
    assert planned == [("etcd", "m1", "v1.36.3")] * is_lost


@pytest.mark.needs("openssl")
def test_a_manifest_is_encrypted_on_its_way_to_the_controller(shell: list[str], tmp_path: Path) -> None:
    """Its variables may have a password, and -vvv prints what a node answers."""
    (tmp_path / "pod").write_text("value: hunter2\n")
    pieces: list[str] = []

    def node(script: str, args: dict[str, Any], host: str) -> str:
        pieces.append(
            Machine(tmp_path, shell).run("file_copy.sh", **{k: str(v) for k, v in args.items()}).values["piece"]
        )
        return f"@value piece {pieces[0]}\n@done\n"

    assert read(Work(node), str(tmp_path / "pod"), "m2", secret=True) == "value: hunter2\n"
    assert b"hunter2" not in base64.b64decode(pieces[0])


@pytest.mark.needs("root")
@pytest.mark.parametrize(("other", "refusal"), [(100, ""), (300, "other_data")])
def test_a_guessed_data_directory_must_be_the_newest(
    shell: list[str], tmp_path: Path, other: int, refusal: str
) -> None:
    for name, written in (("etcd", 200), ("etcd-from-backup", other)):
        (tmp_path / name / "member/wal").mkdir(parents=True)
        (tmp_path / name / "member/wal/0-0.wal").touch()
        os.utime(tmp_path / name / "member/wal/0-0.wal", (0, written))
    machine = Machine(tmp_path, shell)
    machine.places["/proc/mounts"] = tmp_path / "mounts"
    (tmp_path / "mounts").write_text(f"/dev/a {tmp_path} xfs rw 0 0\n")
    args = put_args(tmp_path / "m/etcd.yaml", "x", "manifest", "static_pod", wal=tmp_path / "etcd/member/wal")
    answer = machine.run("file_put.sh", **args, guessed="true")
    assert ((answer.refused or ("",))[0], answer.changed) == (refusal, not refusal)
