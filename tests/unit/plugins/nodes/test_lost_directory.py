"""The only master after rm -r /etc/kubernetes/*, as the lab has answered; and a directory in the place of a file."""

from __future__ import annotations

import base64
from dataclasses import replace

import pytest
from builders import backups
from builders.captured import FIXTURES, answers, captured, changed
from builders.kubeadm_files import written
from builders.wire import observe
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads import history_read
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.store import located
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.backup import Backup, Entry, Machine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits import mirror_pods
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.history import History
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import wal_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.static_pods import StaticPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import read_probe
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.kubelet.peer_files import plan_kubeconfig
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.lost_files.put_back_apply import apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS, Cluster


def deleted(*allow, edit=("", ""), backup=None, history=None):
    said = (FIXTURES.parent / "changes" / "m1-stored.txt").read_text().replace(*edit)
    history = history or History(stored=mirror_pods.parse(read_probe(said).sections["stored"], "m1"))
    m1, w1 = (
        observe(name, groups, text, LAYERS, at, at) for name, groups, at, text in answers("..", "directory-deleted")
    )
    m1 = replace(m1, kubelet=replace(m1.kubelet, version="v1.31.14")) if backup else m1
    return diagnosed(Cluster((replace(m1, history=history), w1), w1.seen_at, frozenset(allow), backup=backup))


def test_one_root_cause_one_question_and_no_step():
    result = deleted()
    (root,) = (each for each in result.findings if not each.cause)
    assert root.summary.startswith("/etc/kubernetes is gone; the data of etcd is still in /var/lib/etcd")
    assert root.summary.endswith("the key of the CA is on no node")
    assert result.steps == ()
    (asking,) = (each for each in result.refusals if each.consent)
    assert asking.consent == "pki.new_keys kubelet.manifest_generated pki.admin_conf_missing"
    assert asking.wants_backup


def test_data_that_was_not_searched_is_not_said_to_lack_the_mirror_pods(tmp_path):
    def ask(host, section):
        return "the node did not finish its answer in time"

    stored = history_read._stored(RunStore(tmp_path), ask, captured("current", "healthy"), "m1", needs_api=False)
    result = deleted("kubelet.manifest_generated", history=History(stored=stored))
    (refusal,) = (refusal for refusal in result.refusals if refusal.kind == "directory_restore")
    assert "could not be searched for the mirror pods (the node did not finish" in refusal.reason


def test_the_manifests_are_made_of_the_mirror_pods():
    (step,) = deleted("kubelet.manifest_generated").steps
    etcd, __, __, api = step.args["manifests"]
    assert wal_of(etcd["text"]) == "/var/lib/etcd/member/wal"
    assert "--authorization-mode=Node,RBAC" in api["text"]


@pytest.mark.parametrize("edit", [("Node,RBAC", "blanked"), ("--client-cert-auth", "--force-new-cluster")])
def test_a_mirror_pod_that_is_not_safe_to_run_is_refused(edit):
    assert deleted("kubelet.manifest_generated", edit=edit).steps == ()


FOLDER = "/etc/kubernetes/manifests"
ETCD = b"""kind: Pod
spec:
  containers:
  - {name: etcd, image: etcd, command: [etcd, --data-dir=/var/lib/etcd, --initial-advertise-peer-urls=x]}
"""
SAVED = {f"{FOLDER}/etcd.yaml": ETCD, f"{FOLDER}/kube-vip.yaml": b"vip", f"{FOLDER}/kube-apiserver.yaml": b"api"}


@pytest.fixture
def restore(tmp_path, monkeypatch):
    """Plan and apply the repair with a real archive of these files. Return the arguments of each write."""

    def run(files, *links, version="1.31.14", addresses=()):
        name, groups, at, text = next(answers("..", "directory-deleted"))
        machine = Machine(
            name,
            addresses=addresses or observe(name, groups, text, LAYERS, at, at).kubelet.addresses,
            programs={"/usr/bin/kubelet": version},
            manifests_dir=FOLDER,
            entries=(
                *links,
                *(
                    backups.entry(path, data, form="manifest", text=data.decode(errors="replace"))
                    for path, data in sorted(files.items())
                ),
            ),
        )
        monkeypatch.setitem(backups.CONTENTS, name, files)
        index, key = replace(backups.INDEX, machines=(machine,)), backups.Key(tmp_path / "key")
        place, writes = str(tmp_path / "backups"), []
        backup = Backup(place, backups.stored(located(place, "")[0], key, index), index, key=key.path)
        (step,) = (s for s in deleted("kubelet.manifest_generated", backup=backup).steps if s.phase == "rebuild")
        work = Work(lambda script, args, host: writes.append(args) if script == "file_put" else "")
        work.store.backup = lambda: backup
        assert not any(part.failed for part in apply(work, step))
        return writes

    return run


def contents(writes):
    return [(each["path"], base64.b64decode(each["content"])) for each in writes]


def test_from_a_backup_etcd_comes_first_and_only_with_its_data(restore):
    writes = restore(SAVED)
    assert contents(writes) == list(SAVED.items())
    assert [each["wal"] for each in writes] == ["/var/lib/etcd/member/wal", "", ""]


@pytest.mark.parametrize(("name", "content"), [(".kubelet-keep", b""), ("empty", b""), (".etcd.yaml.swp", b"\xff")])
def test_empty_and_hidden_files_of_the_backup_are_left_out(restore, name, content):
    assert contents(restore({**SAVED, f"{FOLDER}/{name}": content})) == list(SAVED.items())


def test_a_file_of_the_backup_keeps_its_bytes(restore):
    files = {**SAVED, f"{FOLDER}/old.gz": b"\x1f\x8b"}
    assert dict(contents(restore(files))) == files


@pytest.mark.parametrize("link", [FOLDER, f"{FOLDER}/etcd.yaml"])
def test_links_of_the_backup_are_followed(restore, link):
    files = {path.replace(link, "/etc/kubernetes/real"): content for path, content in SAVED.items()}
    folders = [Entry("/etc/kubernetes/real", "directory")] * (link == FOLDER)
    assert contents(restore(files, *folders, Entry(link, "link", target="/etc/kubernetes/real"))) == list(SAVED.items())


@pytest.mark.parametrize("before", [{"version": "1.31.1"}, {"addresses": (("eth0", "192.0.2.9"),)}])
def test_a_backup_from_before_an_upgrade_or_a_move_is_not_used(restore, before):
    assert {each["origin"] for each in restore(SAVED, **before)} == {"the mirror pods in the data of etcd"}


@pytest.mark.parametrize("component", ["etcd", "kube-apiserver"])
def test_nor_is_it_used_while_the_kubelet_still_awaits_its_upgrade(restore, component):
    files = {**SAVED, f"{FOLDER}/{component}.yaml": written(20, component).encode()}
    assert {write["origin"] for write in restore(files)} == {"the mirror pods in the data of etcd"}


def test_a_backup_that_starts_a_new_cluster_is_refused(restore):
    with pytest.raises(StepRefused, match="--force-new-cluster"):
        restore({**SAVED, f"{FOLDER}/etcd.yaml": ETCD.replace(b"[etcd,", b"[etcd, --force-new-cluster,")})


def test_the_only_node_makes_its_kubeconfig_of_its_own_files():
    cluster = captured("current", "healthy")
    node = cluster.node("m1")
    assert (
        plan_kubeconfig(node, replace(cluster, nodes=(node,)), ()).args["ca_data"] == node.kubelet.kubeconfig_authority
    )


def with_directory(name):
    cluster, path = captured("current", "healthy"), f"/etc/kubernetes/{name}"
    node = cluster.node("m1")
    certs = tuple(replace(each, state="not_a_file") if each.name == name else each for each in node.pki.certs)
    pod = StaticPod("/etc/kubernetes/manifests/kube-vip.yaml", pod="kube-system/kube-vip", mounts=(path,))
    return diagnosed(
        changed(changed(cluster, "m1", "pki", certs=certs), "m1", "kubelet", pods=(*node.kubelet.pods, pod))
    )


def test_a_directory_named_super_admin_conf_gets_no_key():
    result = with_directory("super-admin.conf")
    assert ([each.code for each in result.findings], result.steps) == (["pki.kubeconfig_is_directory"], ())
    assert "kube-vip mounts it in /etc/kubernetes/manifests/kube-vip.yaml" in result.findings[0].summary


def test_another_credential_that_is_a_directory_is_refused():
    result = with_directory("admin.conf")
    assert result.steps == ()
    assert "kube-vip mounts it" in result.refusals[0].reason
