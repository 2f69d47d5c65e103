"""The only master after rm -r /etc/kubernetes/*, as the lab has answered; and a directory in the place of a file."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.captured import FIXTURES, answers, captured, changed
from builders.wire import observe

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits import mirror_pods
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.history import History
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import wal_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.static_pods import StaticPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import read_probe
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.kubelet.kubelet import plan_kubeconfig
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.judgement import judged
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS, Cluster


def deleted(*allow, edit=("", "")):
    said = (FIXTURES.parent / "changes" / "m1-stored.txt").read_text().replace(*edit)
    history = History(stored=mirror_pods.parse(read_probe(said).sections["stored"], "m1"))
    m1, w1 = (
        observe(name, groups, text, LAYERS, at, at) for name, groups, at, text in answers("..", "directory-deleted")
    )
    return judged(Cluster((replace(m1, history=history), w1), w1.seen_at, frozenset(allow)))


def test_one_root_cause_one_question_and_no_step():
    result = deleted()
    (root,) = (each for each in result.findings if not each.cause)
    assert root.summary.startswith("/etc/kubernetes is gone; the data of etcd is still in /var/lib/etcd")
    assert root.summary.endswith("the key of the CA is on no node")
    assert result.steps == ()
    (asking,) = (each for each in result.refusals if each.consent)
    assert asking.consent == "pki.new_keys kubelet.manifest_generated pki.admin_conf_missing"
    assert "kuberevive_backup" in asking.reason


def test_the_manifests_are_made_of_the_mirror_pods():
    (step,) = deleted("kubelet.manifest_generated").steps
    etcd, __, __, api = step.args["manifests"]
    assert wal_of(etcd["text"]) == "/var/lib/etcd/member/wal"
    assert "--authorization-mode=Node,RBAC" in api["text"]


@pytest.mark.parametrize("edit", [("Node,RBAC", "blanked"), ("--client-cert-auth", "--force-new-cluster")])
def test_a_mirror_pod_that_is_not_safe_to_run_is_refused(edit):
    assert deleted("kubelet.manifest_generated", edit=edit).steps == ()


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
    return judged(changed(changed(cluster, "m1", "pki", certs=certs), "m1", "kubelet", pods=(*node.kubelet.pods, pod)))


def test_a_directory_named_super_admin_conf_gets_no_key():
    result = with_directory("super-admin.conf")
    assert ([each.code for each in result.findings], result.steps) == (["pki.kubeconfig_is_directory"], ())
    assert "kube-vip mounts it in /etc/kubernetes/manifests/kube-vip.yaml" in result.findings[0].summary


def test_another_credential_that_is_a_directory_is_refused():
    result = with_directory("admin.conf")
    assert result.steps == ()
    assert "kube-vip mounts it" in result.refusals[0].reason
