"""The read of an upgrade, and the steps that finish it or take it back."""

from __future__ import annotations

import base64
import gzip
import json
import os
import shutil
import subprocess
from pathlib import Path

import pytest
import yaml
from builders.captured import FIXTURES, changed
from builders.kubeadm_files import edited, written
from builders.sealed import sealed_answer
from builders.small_steps import AT_ONCE, Machine
from builders.upgrades import before, read_as, upgraded, with_manifest
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_gateway import coded
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.manifests import CONTROL_PLANE
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.upgrade.upgrade import parse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.upgrade import upgrade_finish_apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused

SYSTEM = "GET /api/v1/namespaces/kube-system"
HASH = "a" * 32


def test_the_read_asks_the_programs_and_lists_what_a_power_cut_has_left(shell, tmp_path):
    node = Machine(tmp_path, shell)
    node.program("kubeadm", "case $1 in version) echo v1.34.3 ;; *) echo r:5000/etcd:3.6.5-0 ;; esac")
    node.program("kubelet", "echo Kubernetes v1.33.4")
    files = {
        "tmp/kubeadm-upgraded-manifests1/kube-scheduler.yaml": "",
        "tmp/kubeadm-backup-manifests-1/etcd.yaml": (
            f"  - image: r/logs:9.0\n    - --data-dir={tmp_path}/data\n    image: r/etcd:3.5.21-0\n"
        ),
        "tmp/kubeadm-backup-manifests-0 (copy)/etcd.yaml": "    image: other\n",
        "vault/run0/kubeadm-upgrade-v1.34.3.log": "",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).write_text(text)
    (tmp_path / "data/member/snap").mkdir(parents=True)
    (tmp_path / "data/member/snap/db").write_bytes(
        gzip.decompress((FIXTURES.parent / "etcd/snapshot.db.gz").read_bytes())
    )
    config = {"data": {"ClusterConfiguration": "etcd: {imageTag: 3.5.1}\nkubernetesVersion: v1.33.4\n"}}
    proxy = {"spec": {"template": {"spec": {"containers": [{"image": "r/kube-proxy:v1.33.4"}]}}}}
    node.answers(
        {
            f"{SYSTEM}/configmaps/kubeadm-config": [(200, json.dumps(config))],
            "GET /apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy": [(200, json.dumps(proxy))],
        }
    )
    answer = node.run("upgrade.sh", is_master="true", asks_api="true", data_dir="")
    facts = parse(answer.values, answer.rest)
    assert (facts.kubeadm, facts.kubeadm_etcd, facts.kubelet) == ("1.34.3", "3.6.5-0", "1.33.4")
    assert (facts.configured, facts.addons) == ("1.33.4", {"kube-proxy": "r/kube-proxy:v1.33.4"})
    assert (facts.etcd_data, facts.finishing) == ("3.6", ("1.34.3",))
    assert {directory.name: directory.images for directory in facts.directories} == {
        "kubeadm-upgraded-manifests1": {"kube-scheduler": ""},
        "kubeadm-backup-manifests-1": {"etcd": "r/etcd:3.5.21-0"},
    }


def test_the_move_of_the_api_servers_manifest_has_an_age_of_its_own(shell, tmp_path):
    saved = tmp_path / "tmp/kubeadm-backup-manifests-1/kube-apiserver.yaml"
    saved.parent.mkdir(parents=True)
    saved.touch()
    os.utime(saved, (1, 1))  # a move keeps the time of the last write
    moved, node = int(saved.stat().st_ctime), Machine(tmp_path, shell)
    os.utime(saved.parent, (moved + 120, moved + 120))
    node.program("date", f"echo {moved + 900}")
    answer = node.run("upgrade.sh", is_master="true", asks_api="", data_dir=tmp_path)
    (directory,) = parse(answer.values, answer.rest).directories
    assert (directory.age, directory.apiserver_age) == (780, 900)


@pytest.mark.parametrize(
    ("words", "is_upgrading"),
    [
        ("upgrade apply v1.34.3", True),
        ("-v 5 upgrade node", True),
        ("upgrade --v=5 apply phase addon all", True),
        ("upgrade plan", False),
        ("upgrade apply v1.34.3 --dry-run", False),
        ("token create", False),
    ],
)
def test_only_a_kubeadm_that_changes_the_node_counts(shell, tmp_path, words, is_upgrading):
    with subprocess.Popen([shutil.which("sh"), "-c", "read -r _", *words.split()], stdin=subprocess.PIPE) as process:
        asked = f"kr_find_own() {{ KR_PIDS={process.pid}; }}; trap '! kr_upgrading || kr_value found yes' EXIT"
        answer = Machine(tmp_path, shell).run("upgrade_signs.sh", asked)
    assert ("found" in answer.values) is is_upgrading


@pytest.mark.parametrize(("clock", "runs"), [("", True), ("KR_BOOT=0", None)])
def test_a_module_of_ansible_that_hangs_is_no_upgrade(shell, tmp_path, clock, runs):
    for name in ("kubelet.env", "kubelet-config.yaml"):
        (tmp_path / name).touch()
    with subprocess.Popen([shutil.which("sh"), "-c", "read -r _", "AnsiballZ_setup.py"], stdin=subprocess.PIPE):
        answer = Machine(tmp_path, shell).run("upgrade.sh", clock, is_master="true", asks_api="", data_dir=tmp_path)
    assert parse(answer.values, answer.rest).installer_runs is runs


@pytest.fixture
def master(shell, tmp_path):
    node = Machine(tmp_path, shell)
    node.places = {"/var/lib/kubelet": tmp_path / "kubelet", "/var/log/pods": tmp_path / "pods"}
    logs = tmp_path / f"pods/kube-system_etcd-m1_{HASH}/etcd"
    for directory in (logs, tmp_path / "kubelet", tmp_path / "etcd"):
        directory.mkdir(parents=True)
    (logs / "0.log").touch()
    node.program("systemd-run", 'echo "$3" >>"$0.units"; shift 5; "$@"')
    node.program("sync", ":")
    node.program("kubeadm", 'echo "$*" >>"$0.calls"')
    mirror = f'{{"kubernetes.io/config.hash":"{HASH}","phase":"Running"}}'
    annotated = '{"kubeadm.alpha.kubernetes.io/cri-socket":"unix:///s"}'
    node.answers({f"{SYSTEM}/pods/etcd-m1": [(200, mirror)], "GET /api/v1/nodes/m1": [(200, annotated)]})
    return node


def finish(node, said="", **more):
    args = {"applies": "true", "cri_socket": "/run/crio.sock", "data_dir": node.root / "etcd", "kept": "", "node": "m1"}
    args |= {"patches": "", "pods": "etcd", "version": "v1.34.3", **more}
    return node.run("upgrade_finish.sh", f"{AT_ONCE}\nKR_EVICTS=\n{said}", **args)


def calls(node):
    path = node.root / "bin/kubeadm.calls"
    return path.read_text().splitlines() if path.exists() else []


def test_kubeadm_runs_in_a_unit_with_the_patches(master):
    answer = finish(master, applies="", patches=f"etcd {coded('spec: {}')}", kept="etcd: --quota-backend-bytes")
    patches = Path(answer.backup) / "patches"
    assert (answer.done, answer.changed) == (True, True)
    assert calls(master) == [f"upgrade node --patches {patches} --kubeconfig {master.root}/admin.conf"]
    assert (patches / "etcd+strategic.yaml").read_text() == "spec: {}"
    assert "--quota-backend-bytes" in answer.to_do[0]
    assert not (master.root / "kubelet/instance-config.yaml").exists()


@pytest.mark.parametrize(
    ("said", "mirror", "code"),
    [
        ("kr_upgrading() { :; }", HASH, "busy"),
        ("kr_df() { echo 0; }", HASH, "no_room"),
        ("", "b" * 32, "no_mirror"),
    ],
)
def test_kubeadm_is_not_started_where_it_would_hurt(master, said, mirror, code):
    (master.root / "etcd/db").write_bytes(b"x" * 8192)
    master.answers({f"{SYSTEM}/pods/etcd-m1": [(200, f'{{"kubernetes.io/config.hash":"{mirror}","phase":"Running"}}')]})
    assert finish(master, said).refused[0] == code
    assert calls(master) == []


@pytest.mark.needs("root")
@pytest.mark.parametrize("is_emptied", [False, True])
def test_the_socket_that_kubeadm_has_dropped_between_two_steps_is_written(master, is_emptied):
    instance = master.root / "kubelet/instance-config.yaml"
    if is_emptied:
        instance.touch()
    else:
        master.answers({"GET /api/v1/nodes/m1": [(200, "{}")]})
    assert finish(master).done
    assert instance.read_text() == 'containerRuntimeEndpoint: "unix:///run/crio.sock"\n'


@pytest.mark.parametrize(
    ("output", "tries", "words"),
    [
        ("[ERROR CreateJob]: did not complete", 4, "kubeadm does not go on: [ERROR CreateJob]"),
        ("[ERROR ImagePull]: no", 1, "run kubeadm config images pull --kubernetes-version v1.34.3"),
        ("Writing new Static Pod manifests\nerror: timed out", 1, "kubeadm has failed: error: timed out"),
    ],
)
def test_a_failure_of_kubeadm_is_told(master, output, tries, words):
    master.program("kubeadm", f'echo "$*" >>"$0.calls"; echo "{output}"; exit 1')
    answer = finish(master)
    assert (answer.done, len(calls(master)), answer.changed) == (False, tries, "has failed" in words)
    assert words in answer.why


def applied(cluster, manifests):
    """Return the arguments of each script that upgrade_finish runs on m1, in their order."""
    ran = {}

    def node(script, args, host):
        ran[script] = args
        if script == "file_copy":
            return f"@value piece {coded(manifests[Path(args['path']).stem])}\n@done\n"
        if script == "dropped_accepted":
            asked = enumerate(args["questions"], 1)
            return "".join(f"@value verdict.{at} unknown\n" for at, words in asked if "--gone" in words) + "@done\n"
        if script == "kubeadm_config_get":
            config = {"data": {"ClusterConfiguration": "apiVersion: v1beta4\nkubernetesVersion: v1.36.3"}}
            return sealed_answer(f"@value config {coded(json.dumps(config))}", args["recipient"])
        if script == "kubeadm_config_try":
            made = "\n".join(f"@value {name} {coded(written(34, name))}" for name in CONTROL_PLANE)
            return sealed_answer(made, args["cert"])
        return ""

    work = Work(node)
    work.cluster_known = work.cluster_now = lambda: cluster
    work.say = lambda *words: None
    list(upgrade_finish_apply.apply(work, planned("upgrade_finish", {"version": "v1.37.2"})))
    return ran


@pytest.mark.needs("openssl")
def test_a_finish_keeps_the_keys_of_the_secrets_and_saves_a_snapshot_first():
    manifests = {name: written(33, name) for name in CONTROL_PLANE}
    flags = ("--encryption-provider-config=/etc/enc/keys", "--anonymous-auth=false")
    manifests["kube-apiserver"] = edited(manifests["kube-apiserver"], *flags, mounts=["/etc/enc"])
    ran = applied(upgraded(before(), "m1", 1), manifests)
    assert list(ran)[-2:] == ["etcd_snapshot", "upgrade_finish"]
    assert ran["kubeadm_config_try"]["as_unit"]
    assert b"kubernetesVersion: v1.37.2" in base64.b64decode(ran["kubeadm_config_try"]["config"])
    ((component, patch),) = map(str.split, ran["upgrade_finish"]["patches"])
    (container,) = yaml.safe_load(base64.b64decode(patch))["spec"]["containers"]
    assert (component, ran["upgrade_finish"]["applies"]) == ("kube-apiserver", True)
    assert set(flags) <= set(container["command"])
    assert [mount["mountPath"] for mount in container["volumeMounts"]] == ["/etc/enc"]


@pytest.mark.needs("openssl")
def test_kubeadm_is_not_started_with_an_edit_that_an_upgraded_node_rejects():
    cluster = read_as(upgraded(upgraded(before(), "m2", 4, wrote_config=True), "m1", 1), configured="1.37.2")
    cluster = changed(cluster, "m2", "upgrade", running=dict.fromkeys(CONTROL_PLANE[1:], "1.37.2"))
    manifests = {name: written(33, name) for name in CONTROL_PLANE}
    manifests["kube-apiserver"] = edited(manifests["kube-apiserver"], "--v=4")
    assert "upgrade_finish" in applied(cluster, manifests)
    manifests["kube-apiserver"] = edited(manifests["kube-apiserver"], "--gone=hunter2")
    with pytest.raises(StepRefused, match="the new kube-apiserver rejects --gone: "):
        applied(cluster, manifests)


def test_the_manifests_are_generated_without_the_proxies_that_the_unit_lacks(shell, tmp_path):
    node = Machine(tmp_path, shell)
    node.program("unshare", 'echo "proxy=${HTTPS_PROXY:-none}"; exit 3')
    for as_unit, proxy in (("", "http://p"), ("yes", "none")):
        answer = node.run(
            "kubeadm_config_try.sh", "export HTTPS_PROXY=http://p", cert="", config="", etcd="", as_unit=as_unit
        )
        assert answer.why.endswith(f"proxy={proxy}")


@pytest.mark.parametrize(
    ("change", "words"),
    [
        (lambda cluster: with_manifest(cluster, "m1", "kube-apiserver", None), "kube-apiserver does not run"),
        (lambda cluster: changed(cluster, "m3", "etcd", linearizable=False), "etcd on m3"),
        (lambda cluster: changed(cluster, "m2", "apiserver", readyz=500), "the API server of m2"),
        (lambda cluster: read_as(cluster, configured=""), "kubeadm-config cannot be read"),
    ],
)
def test_kubeadm_only_goes_on_with_a_control_plane_that_works(monkeypatch, change, words):
    monkeypatch.setattr(upgrade_finish_apply, "_SETTLING", 0)
    with pytest.raises(StepRefused, match=words):
        applied(change(upgraded(before(), "m1", 1)), {})
