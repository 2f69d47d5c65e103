"""Static pod manifests that a power loss emptied, or somebody deleted: recreated from another control plane node."""

from __future__ import annotations

import base64
from contextlib import nullcontext
from dataclasses import replace
from typing import Any

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.records import Answer, captured_answers, cluster_of
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views.static_pods import versions
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import wal_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.manifests import (
    ManifestUnreadable,
    pod_of,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.kubelet.manifests.peer_manifest import adapted
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.lost_files.put_back_apply import apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node, Step

PLACE = "/etc/kubernetes/manifests"
SIDECAR = "  - {name: logs, image: example.org/logs:v9.0.0}\n"
ADDRESSES = {"m1": "10.77.1.11", "m2": "10.77.1.12", "m3": "10.77.1.13"}


def emptied(*names: str, upgraded: tuple[str, ...] = ()) -> Cluster:
    """Return a healthy cluster with these manifests of m2 emptied. The upgraded nodes run the next patch release."""

    def change(answer: Answer) -> Answer:
        if answer.name in upgraded:
            answer = answer.everywhere(lambda text: text.replace(":v1.36.3", ":v1.36.4"))
        answer = answer.also("kubelet", f"val\taddress\teth0 {ADDRESSES.get(answer.name, '10.77.1.21')}")
        if answer.name != "m2":
            return answer
        for name in names:
            for section in ("kubelet", "apiserver", "etcd", "controllers"):
                if f"{section}|file\t{PLACE}/{name}.yaml\t" in answer.text:
                    answer = answer.file(section, f"{PLACE}/{name}.yaml", "", "empty")
        return answer

    return cluster_of(tuple(change(each) for each in captured_answers("current")))


def restoring(subject: Cluster) -> Step:
    findings, _ = diagnose(subject)
    roots = {f.code for f in findings if not f.cause}
    assert roots <= {"apiserver.manifest_broken", "etcd.manifest_broken", "controllers.manifest_broken"}, roots
    steps, _ = plan(subject, findings)
    (step,) = [s for s in steps if s.kind == "manifest_restore"]
    return step


def test_all_of_them_come_from_one_peer() -> None:
    step = restoring(emptied("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"))
    assert [m["path"].rpartition("/")[2] for m in step.args["manifests"]] == [
        "kube-apiserver.yaml",
        "etcd.yaml",
        "kube-controller-manager.yaml",
        "kube-scheduler.yaml",
    ]
    assert {(m["peer"], m["peer_address"], m["address"]) for m in step.args["manifests"]} == {
        ("m1", ADDRESSES["m1"], ADDRESSES["m2"])
    }
    etcd = step.args["manifests"][1]
    assert etcd["name"] == "m2"
    assert sorted(etcd["members"]) == [f"{name}=https://{at}:2380" for name, at in ADDRESSES.items()]


def with_etcd_manifest(text: str) -> Cluster:
    subject = emptied("etcd")
    manifest = replace(subject.node("m2").etcd.manifest, state="ok", content=text, size=len(text))
    return changed(subject, "m2", "etcd", manifest=manifest)


@pytest.mark.parametrize("like", ["m1", "m2"], ids=["the first member", "one that joined"])
@pytest.mark.parametrize("before", ["-state=", "--key-file", "ssProbe", "  volumes:"])
def test_a_manifest_of_etcd_that_was_cut_off_is_restored_unasked(like: str, before: str) -> None:
    text = captured("current", "healthy").node(like).etcd.manifest.content
    assert restoring(with_etcd_manifest(text[:-30].partition(before)[0])).consent == ""


def test_the_consent_for_an_edited_manifest_shows_the_members_own_name() -> None:
    text = captured("current", "healthy").node("m2").etcd.manifest.content
    subject = with_etcd_manifest(text.replace("- --name=m2", "--name m2"))
    (refusal,) = [r for r in plan(subject, diagnose(subject)[0])[1] if r.kind == "manifest_restore"]
    assert refusal.consent == "config.revert"
    assert "+     - --name=m2" in refusal.diff


@pytest.mark.parametrize(("upgraded", "peer"), [(("m1",), "m3"), (("m2", "m3"), "m3"), (("m1", "m2"), "m1")])
def test_during_an_upgrade_they_come_from_a_peer_of_the_same_version(upgraded: tuple[str, ...], peer: str) -> None:
    subject = emptied("etcd", "kube-apiserver", upgraded=upgraded)
    (step,) = [s for s in plan(subject, diagnose(subject)[0])[0] if s.kind == "manifest_restore"]
    assert {m["peer"] for m in step.args["manifests"]} == {peer}


@pytest.mark.parametrize(
    ("upgraded", "more", "why"),
    [
        (("m2",), (), "m2 runs v1.36.4, and the nodes with a manifest of kube-apiserver run v1.36.3:"),
        (("m1",), ("kube-controller-manager", "kube-scheduler"), "m2 has no manifest left that tells its version"),
    ],
)
def test_no_component_changes_its_version(upgraded: tuple[str, ...], more: tuple[str, ...], why: str) -> None:
    subject = emptied("kube-apiserver", *more, upgraded=upgraded)
    (refusal,) = [r for r in plan(subject, diagnose(subject)[0])[1] if r.kind == "manifest_restore"]
    assert why in refusal.reason


ETCD = """\
apiVersion: v1
kind: Pod
metadata:
  annotations:
    kubeadm.kubernetes.io/etcd.advertise-client-urls: https://10.77.1.11:2379
spec:
  containers:
  - name: etcd
    image: registry.k8s.io/etcd:3.6.6-0
    command:
    - etcd
    - --initial-advertise-peer-urls=https://10.77.1.11:2380
    - --initial-cluster=m1=https://10.77.1.11:2380
    - --listen-client-urls=https://127.0.0.1:2379,https://10.77.1.11:2379
    - --name=m1
"""
OF = {
    "path": f"{PLACE}/etcd.yaml",
    "source": f"{PLACE}/etcd.yaml",
    "peer": "m1",
    "others": [],
    "peer_address": "10.77.1.11",
    "address": "10.77.1.12",
    "name": "m2",
    "size": 0,
    "members": ["m1=https://10.77.1.11:2380", "m2=https://10.77.1.12:2380"],
    "component": "etcd",
}


def test_only_name_and_address_differ_and_etcd_never_begins_anew() -> None:
    (container,) = pod_of(adapted(ETCD, OF))["spec"]["containers"]
    assert container["command"] == [
        "etcd",
        "--initial-advertise-peer-urls=https://10.77.1.12:2380",
        "--initial-cluster=m1=https://10.77.1.11:2380,m2=https://10.77.1.12:2380",
        "--initial-cluster-state=existing",
        "--listen-client-urls=https://127.0.0.1:2379,https://10.77.1.12:2379",
        "--name=m2",
    ]


def test_of_a_component_without_members_nothing_else_changes() -> None:
    text = f"{ETCD}    - --discovery=https://10.77.1.110:2380\n"
    other = adapted(text.replace("    - --initial-cluster=m1=https://10.77.1.11:2380\n", ""), {**OF, "members": []})
    assert "10.77.1.110:2380" in other
    assert "initial-cluster" not in other


@pytest.mark.parametrize(
    ("change", "why"),
    [
        (
            lambda text: text + "    env:\n    - name: ROOT_PASSWORD\n      value: x\n",
            "ROOT_PASSWORD in it may contain a secret",
        ),
        (
            lambda text: text.replace("    - --initial-cluster=", "    - '--initial-cluster="),
            "on a line of its own|mapping|scalar",
        ),
        (lambda text: text.replace("--name=m1", "--force-new-cluster"), "start a cluster of its own"),
        (lambda text: "", "not a Pod"),
        (lambda text: text.replace("127.0.0.1", "m1.corp"), "in the place of m1.corp"),
        (lambda text: text.replace("127.0.0.1", "[fd00::1]"), "in the place of fd00::1"),
    ],
)
def test_a_manifest_that_cannot_be_used_is_refused(change: Any, why: str) -> None:
    with pytest.raises(ManifestUnreadable, match=why):
        adapted(change(ETCD), OF)


@pytest.mark.parametrize("more", ["", "    - --quota-backend-bytes=8589934592\n"])
@pytest.mark.parametrize("sidecar", ["", SIDECAR])
def test_all_peers_must_agree(more: str, sidecar: str) -> None:
    first = ETCD.replace("  containers:\n", f"  containers:\n{sidecar}")
    texts = {"m1": first, "m3": first.replace("1.11", "1.13").replace("m1", "m3") + more}
    pieces = {host: f"@value piece {base64.b64encode(text.encode()).decode()}\n@done\n" for host, text in texts.items()}
    work = Work(lambda script, args, host: pieces[host] if script == "file_copy" else "", "m2")
    others = [{"peer": "m3", "source": OF["source"], "peer_address": "10.77.1.13"}]
    parts = apply(work, planned("manifest_restore", {"manifests": [{**OF, "others": others}], "oldest": {}}, "m2"))
    with (
        pytest.raises(StepRefused, match="differs between m1, m3 in --quota-backend-bytes: ") if more else nullcontext()
    ):
        assert len(list(parts)) == 1


def test_the_version_of_a_component_is_not_that_of_a_sidecar_before_it() -> None:
    def with_sidecar(text: str) -> str:
        return text.replace("  containers:\n", f"  containers:\n{SIDECAR}") if "name: kube-scheduler" in text else text

    node = cluster_of(tuple(each.everywhere(with_sidecar) for each in captured_answers("current"))).masters[0]
    assert set(versions(node).values()) == {(1, 36, 3)}


def test_etcd_comes_last() -> None:
    coded = base64.b64encode(ETCD.encode()).decode()
    written = []

    def answers(script, args, host):
        if script == "file_put":
            written.append(args["path"])
        return f"@value piece {coded}\n@done\n"

    work = Work(answers, "m2")
    scheduler = {**OF, "path": f"{PLACE}/kube-scheduler.yaml", "members": [], "component": "kube-scheduler"}
    parts = list(apply(work, planned("manifest_restore", {"manifests": [OF, scheduler], "oldest": {}}, "m2")))
    assert [part.failed for part in parts] == ["", ""]
    assert work.asked == [("file_copy", "m1")] * 2 + [("data_version", "m2")] + [("file_put", "m2")] * 2
    assert written == [scheduler["path"], OF["path"]]


def test_etcd_needs_the_log_where_its_new_manifest_says() -> None:
    mounts = "    volumeMounts: [{name: d, mountPath: /data}]\n  volumes: [{name: d, hostPath: {path: /mnt/etcd}}]\n"
    text = f"kind: Pod\nspec:\n  containers:\n  - command: [etcd, --data-dir=/data]\n{mounts}"
    assert wal_of(text) == "/mnt/etcd/member/wal"
    assert wal_of(text.replace("etcd, ", "etcd, --wal-dir=/data/log, ")) == "/mnt/etcd/log"


def test_a_manifest_that_was_moved_away_needs_consent() -> None:
    """That is how a static pod is stopped, for example while etcd is restored."""
    subject = emptied("kube-apiserver")
    m2 = subject.node("m2")
    assert m2.apiserver is not None
    assert m2.kubelet is not None
    there = tuple(pod for pod in m2.kubelet.pods if not pod.problem)
    api = replace(m2.apiserver, manifest=None, parses=False, parse_error="", expected=f"{PLACE}/kube-apiserver.yaml")
    moved = replace(m2, apiserver=api, kubelet=replace(m2.kubelet, pods=there))
    subject = replace(subject, nodes=tuple(moved if n.name == "m2" else n for n in subject.nodes))
    steps, refusals = plan(subject, diagnose(subject)[0])
    assert "manifest_restore" not in {step.kind for step in steps}
    assert "kubelet.manifest_missing" in {refusal.consent for refusal in refusals}
    allowed = replace(subject, allow=frozenset(("kubelet.manifest_missing",)))
    assert [m["path"] for m in restoring(allowed).args["manifests"]] == [f"{PLACE}/kube-apiserver.yaml"]


def test_an_etcd_that_the_cluster_does_not_know_any_more_stays_down() -> None:
    """Its old data would serve beside a cluster that was restored without it."""
    subject = emptied("etcd")

    def forgotten(node: Node) -> Node:
        if node.etcd is None or node.name == "m2":
            return node
        members = tuple(member for member in node.etcd.members if member.name != "m2")
        return replace(node, etcd=replace(node.etcd, members=members))

    nodes = [forgotten(node) for node in subject.nodes]
    _, refusals = plan(replace(subject, nodes=tuple(nodes)), diagnose(subject)[0])
    assert any("has no member at https://10.77.1.12:2380" in refusal.reason for refusal in refusals)


@pytest.mark.parametrize("cut", ["  volumes:", "    image:"])
def test_a_manifest_that_was_cut_off_is_broken_although_it_can_be_read(cut: str) -> None:
    subject = captured("current", "healthy")
    etcd = subject.node("m2").etcd
    assert etcd is not None
    assert etcd.manifest is not None
    whole = etcd.manifest.content
    assert pod_of(whole)
    with pytest.raises(ManifestUnreadable, match=r"has no name or image|not in spec\.volumes"):
        pod_of(whole[: whole.index(cut)])
