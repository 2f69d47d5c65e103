"""When views are compared, what their differences prove, and what is then restarted."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest
from builders import etcd_nodes
from builders.captured import captured, changed
from builders.compared import compared
from builders.diagnosed import diagnose
from builders.reading import read_once

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads import comparisons_read
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.comparisons.occasions import due_comparisons
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.comparisons.views import Views
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_metrics import Fsyncs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import Pods, StartError, WaitingPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding

NEW, FORGOTTEN = ("shop/new (1)", None, "bound"), ("shop/old (2)", "bound", None)
RULE = ("the endpoint 10.244.1.5", "", None)


def aged(cluster, seconds=3600, restored=False):
    """The control plane has run for so long, and the kubelets for a day."""
    for node in cluster.nodes:
        cluster = changed(cluster, node.name, "kubelet", active_for=86400)
        if node.is_master:
            cluster = changed(cluster, node.name, "apiserver", started=node.apiserver.now - seconds)
            status = replace(node.etcd.status, revision=900, raft_index=70 if restored else 1000)
            fsyncs = Fsyncs(900, 0, "0.01", 1, started=int(cluster.now.timestamp()) - seconds)
            cluster = changed(cluster, node.name, "etcd", status=status, fsyncs=fsyncs)
    return cluster


HEALTHY = aged(captured("current", "healthy"))


def with_pods(cluster, **facts):
    needs = replace(cluster.node("w1").kubelet.needs, pods=Pods(is_listed=True, **facts))
    return changed(cluster, "w1", "kubelet", needs=needs)


def due(cluster, symptoms=()):
    return [f"{subject}@{host}" for subject, host in due_comparisons(cluster, symptoms, symptoms)]


def decided(cluster, *allow):
    cluster = replace(cluster, allow=frozenset(allow))
    findings = diagnose(cluster)[0]
    steps, refusals = plan(cluster, findings)
    return {found.id: found for found in findings}, steps, refusals


@pytest.mark.parametrize("profile", ["current", "legacy"])
def test_a_healthy_cluster_is_not_compared(profile):
    assert due(captured(profile, "healthy")) == []


@pytest.mark.parametrize(
    ("facts", "expected"),
    [
        ({"waiting": (WaitingPod("shop/a", "Pending", 30),)}, ["pods@w1"]),
        ({"waiting": (WaitingPod("shop/a", "Terminating", 900),)}, ["pods@w1"]),
        ({"unlisted": ("1-2",)}, ["pods@w1"]),
        ({"waiting": (WaitingPod("shop/a", "Pending", 2), WaitingPod("shop/b", "CrashLoopBackOff", 900))}, []),
        ({"waiting": (WaitingPod("shop/b", "ImagePullBackOff", 900),)}, ["files@w1"]),
    ],
)
def test_a_sign_of_one_kubelet_only_compares_that(facts, expected):
    assert due(with_pods(HEALTHY, **facts)) == expected


def test_a_recent_snapshot_or_one_stale_view_compares_all():
    wanted = {"cache@m2", "pods@m1", "services@w1"}
    assert wanted <= set(due(aged(HEALTHY, restored=True)))
    assert wanted <= set(due(compared(HEALTHY, "pods", "w1", NEW)))
    assert due(aged(HEALTHY, 2 * 86400, restored=True)) == []


def test_a_comparison_ends_with_the_next_inspection():
    old = compared(aged(HEALTHY, 2 * 86400), "pods", "w1", NEW, at=HEALTHY.node("w1").seen_at - timedelta(seconds=1))
    assert "pods@w1" in due(old)
    assert decided(old)[0] == {}


def read(monkeypatch, tmp_path, cluster, *samples):
    left, slept = list(samples), []
    monkeypatch.setattr(comparisons_read.Sampler, "sample", lambda self, wanted: {("pods", "w1"): left.pop(0)})
    monkeypatch.setattr(comparisons_read.time, "sleep", slept.append)
    store = RunStore(tmp_path)
    read_once("comparisons", None, store, with_pods(cluster, unlisted=("1-2",)), ())
    return store.facts()["comparisons"]["pods", "w1"], len(slept)


def test_only_a_difference_is_read_twice_and_only_a_lasting_one_counts(monkeypatch, tmp_path):
    same, behind, later = Views({"a": ""}, {"a": ""}), Views({}, {"a": ""}), Views({"a": ""}, {"a": "", "b": ""})
    cases = ([same], [behind, later], [behind, Views(unread="gone")], [behind, behind])
    results = [read(monkeypatch, tmp_path, HEALTHY, *samples) for samples in cases]
    assert [(made.has_differed, pauses) for made, pauses in results] == [(False, 0), (False, 1), (False, 1), (True, 1)]


@pytest.mark.parametrize("age", [20, 100])  # the API server of a slow node may only have served for a minute then
def test_just_after_a_start_a_difference_is_critical_and_nothing_is_restarted(monkeypatch, tmp_path, age):
    made, _ = read(monkeypatch, tmp_path, aged(HEALTHY, age), *[Views({}, {"a": ""})] * 2)
    findings, steps, _ = decided(replace(HEALTHY, comparisons={("pods", "w1"): replace(made, at=HEALTHY.now)}))
    found = findings["node.cache_outdated@w1"]
    assert (found.severity, found.settling, steps) == ("critical", True, ())


@pytest.mark.parametrize(
    ("subject", "host", "row", "code", "kind"),
    [
        ("pods", "w1", NEW, "node.cache_outdated", "kubelet_relist"),
        ("pods", "w1", FORGOTTEN, "node.cache_outdated", "kubelet_relist"),
        ("services", "w1", RULE, "addon.proxy_outdated", "proxy_relist"),
        ("cache", "m2", ("lease", "7000", "950"), "apiserver.cache_outdated", "component_restart"),
    ],
)
def test_only_what_is_stale_is_restarted(subject, host, row, code, kind):
    cluster = compared(aged(HEALTHY, 2 * 86400), subject, host, row)
    findings, steps, refusals = decided(cluster)
    assert (list(findings), [step.id for step in steps], refusals) == ([f"{code}@{host}"], [f"{kind}@{host}"], ())
    assert not diagnose(predict(cluster, steps))[0]


def test_a_kubelet_without_a_kubeconfig_lacks_its_pods_for_that_reason():
    cluster = compared(changed(HEALTHY, "w1", "kubelet", standalone="now"), "pods", "w1", NEW)
    findings, _, _ = decided(cluster)
    assert findings["node.cache_outdated@w1"].cause == "kubelet.drop_in_missing@w1"


def test_a_forgotten_pod_with_data_is_not_ended_unasked_and_keeps_its_service():
    cluster = compared(HEALTHY, "pods", "w1", FORGOTTEN, notes={FORGOTTEN[0]: "emptyDir"})
    cluster = compared(cluster, "services", "w1", RULE)
    _, steps, refusals = decided(cluster)
    assert (steps, refusals[0].consent, refusals[0].covers) == ((), "node.end_pods", (FORGOTTEN[0],))
    assert [step.kind for step in decided(cluster, "node.end_pods")[1]] == ["kubelet_relist", "proxy_relist"]


def test_after_a_restore_one_stale_client_stands_for_all_older_ones():
    cluster = changed(aged(HEALTHY, restored=True), "m3", "kubelet", active_for=600)
    cluster = compared(compared(cluster, "services", "m1", age=9000), "services", "m2", age=600)
    assert decided(cluster)[0] == {}
    steps = {step.id for step in decided(compared(cluster, "pods", "w1", NEW))[1]}
    assert steps == {"kubelet_relist@m1", "kubelet_relist@m2", "kubelet_relist@w1", "proxy_relist@m1"}


def test_after_a_rollback_of_the_machine_it_takes_two_nodes_to_stand_for_all():
    one = compared(compared(HEALTHY, "services", "w1", age=9000), "pods", "w1", NEW)
    assert [step.id for step in decided(one)[1]] == ["kubelet_relist@w1", "proxy_relist@w1"]
    assert "kubelet_relist@m1" in [step.id for step in decided(compared(one, "pods", "m2", NEW))[1]]


def test_a_kubelet_that_cannot_be_asked_about_an_ignored_pod_is_not_proven():
    cluster = compared(with_pods(HEALTHY, waiting=(WaitingPod("shop/a", "Pending", 300),)), "pods", "w1", unread="503")
    (outcome,) = (
        result for result in diagnose(cluster)[1] if (result.code, result.host) == ("node.cache_outdated", "w1")
    )
    assert (outcome.state, outcome.vital) == ("could_not_tell", "the kubelet has not reported on shop/a")


def members(*revisions, hashes=(), allow=()):
    errors = tuple((str(n), "timed out") for n in range(len(hashes) + 1, len(revisions) + 1))
    given = {"hashes": tuple((str(n), data) for n, data in enumerate(hashes, 1)), "hash_errors": errors}
    facts = (etcd_nodes.facts(n, status=etcd_nodes.status(n, at), **given) for n, at in enumerate(revisions, 1))
    cluster = etcd_nodes.cluster(*facts, allow=allow)
    assert due(cluster) == [f"members@m{n + 1}" for n in range(len(revisions))]
    for n, own in enumerate(revisions, 1):
        rows = [(f"m{k}", str(own), str(other)) for k, other in enumerate(revisions, 1) if other != own]
        cluster = compared(cluster, "members", f"m{n}", *rows)
    return etcd_nodes.decide(cluster)


@pytest.mark.parametrize("hashes", [(), ("7@5", "7@5"), ("7@5", "7@5", "9@3")])
@pytest.mark.parametrize("odd", [5000, 7000])
def test_the_odd_member_is_only_replaced_with_consent(odd, hashes):
    (found,), steps, (refusal,) = members(6000, 6000, odd, hashes=hashes)
    assert found.summary.startswith("the etcd data of m3 differs from that of m1, m2")
    assert (steps, refusal.consent) == ((), "etcd.data_corrupt")
    assert "etcd_hold@m3" in etcd_nodes.kinds(members(6000, 6000, odd, hashes=hashes, allow=("etcd.data_corrupt",))[1])


@pytest.mark.parametrize(("revisions", "hashes"), [((6000, 5500, 5000), ()), ((6000, 6000, 5000), ("7@5", "8@5"))])
def test_without_a_majority_no_member_is_replaced(revisions, hashes):
    findings, steps, _ = members(*revisions, hashes=hashes, allow=("etcd.data_corrupt",))
    assert ([found.code for found in findings], steps) == (["etcd.data_corrupt"], ())


def failing_at(path, *rows):
    line = f'E0101 00:00:00.0 1 x.go:1] "failed" err="open {path}: no such file or directory"'
    cluster = changed(HEALTHY, "m2", "apiserver", log_tail=(line,))
    return decided(compared(cluster, "files", "m2", *((f"kube-apiserver {p}", "held", shown) for p, shown in rows)))


def test_a_replaced_directory_is_a_cause_only_if_an_error_names_it():
    replaced = ("/etc/kubernetes/pki", "another file")
    findings, steps, _ = failing_at("/etc/kubernetes/pki/ca.crt", replaced)
    assert (list(findings), [step.id for step in steps]) == (["host.file_outdated@m2"], ["component_restart@m2"])
    assert failing_at("/etc/kubernetes/pki2/ca.crt", replaced)[0] == {}


def test_a_process_that_holds_the_only_copy_is_not_restarted():
    findings, steps, _ = failing_at("/a/b", ("/a/b", "another file"), ("/etc/policy.yaml", None))
    assert (list(findings), steps) == (["host.file_outdated@m2"], ())


def short_of(thing, error, used="98", limit="100"):
    names = ("shop/a", "shop/b")
    errors = tuple(StartError(name, "sandbox", error, 5, 90, 3) for name in names)
    cluster = with_pods(HEALTHY, errors=errors, waiting=tuple(WaitingPod(n, "ContainerCreating", 99) for n in names))
    stuck = Finding("kubelet.pods_stuck", "w1", "critical", "")
    assert "limits@w1" in due(cluster, [stuck])
    return decided(compared(cluster, "limits", "w1", (thing, f"{used} used", limit)))


@pytest.mark.parametrize(
    ("thing", "error", "code", "consent"),
    [
        ("LimitNOFILE containerd", "fork/exec /opt/cni/bin/loopback: too many open files", "host.unit_limit", True),
        ("user.max_net_namespaces -", "failed to create netns: no space left on device", "host.kernel_limit", True),
        ("fs.mount-max -", "failed to mount shm: no space left on device", "host.kernel_limit", True),
        ("pids.max kubepods.slice", "runc: fork: resource temporarily unavailable", "host.kernel_limit", False),
        ("net.ipv4.ip_local_port_range -", "connect: cannot assign requested address", "host.kernel_limit", False),
    ],
)
def test_a_limit_is_a_cause_only_if_an_error_names_it(thing, error, code, consent):
    findings, steps, refusals = short_of(thing, error)
    assert findings["kubelet.pods_stuck@w1"].cause == f"{code}@w1"
    assert (steps, bool(refusals)) == ((), consent)
    assert f"{code}@w1" not in short_of(thing, "the plugin is unhappy")[0]
