"""A run waits only while something measurably advances."""

from __future__ import annotations

import os
import subprocess
import sys
import time
from dataclasses import replace
from datetime import datetime, timedelta, timezone

import pytest
from builders.captured import captured, changed
from builders.reading import read_once
from builders.small_steps import Machine
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions import motion
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads import motion_read
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.starting import crashing_pods
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.addons.addon_facts import (
    AddonFacts,
    LastWords,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import Workload
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.motion import Motion
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import Pods, StartError, WaitingPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.logs import Line
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.next_steps import next_steps
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.proving import patience
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.recovery_wait import expected, is_still, to_watch
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Diagnosis, Finding, Outcome

NOT_READY = Finding("node.not_ready", "w1", "critical", "no lease", settling=True)
LOADING = "etcd is loading its data"


def started(ago):
    """Return a cluster whose newest start, that of the kubelet on m1, was so many seconds ago."""
    cluster = captured("current", "healthy")
    for node in cluster.nodes:
        cluster = changed(cluster, node.name, "kubelet", active_for=ago if node.name == "m1" else 9000)
        if node.is_master:
            cluster = changed(cluster, node.name, "apiserver", now=node.apiserver.now + 9000)
    return cluster


def measured(cluster, sign="", ago=0, on="m1"):
    still = {host: Motion(cluster.now) for host in ("m1", "w1")}
    seen = {on: Motion(cluster.now, sign, cluster.now - timedelta(seconds=ago))} if sign else {}
    return replace(cluster, motions=still | seen)


def diagnosis(*findings):
    return Diagnosis(findings, (), (), ())


def is_awaited(cluster, finding=NOT_READY):
    is_told = next_steps(diagnosis(finding), cluster)[0].text.startswith("The cluster is still starting")
    assert is_told == expected([finding], cluster)[0].settling == (not is_still(diagnosis(finding), cluster))
    return is_told


def test_a_start_counts_for_a_minute_where_nothing_is_seen_to_advance():
    assert is_awaited(measured(started(40)))
    assert not is_awaited(measured(started(70)))
    assert is_awaited(started(70))  # unmeasured is not still


def test_a_slow_start_is_waited_for_as_long_as_it_advances():
    slow = measured(started(3000), LOADING, ago=30)
    assert is_awaited(slow)
    assert f"{LOADING} on m1" in next_steps(diagnosis(NOT_READY), slow)[0].text
    assert not is_awaited(measured(started(3000), LOADING, ago=70))


@pytest.mark.parametrize(
    ("pod", "status", "is_waited_for"),
    [
        ("kube-system/coredns", "CrashLoopBackOff", True),
        ("kube-system/coredns", "Running", False),
        ("kube-system/coredns", "ImagePullBackOff", False),
        ("shop/web", "CrashLoopBackOff", False),
    ],
)
def test_only_the_back_off_of_an_add_on_makes_an_older_start_count(pod, status, is_waited_for):
    waiting = WaitingPod(f"{pod}-5d-x", status, 200, f"ReplicaSet/{pod.partition('/')[2]}-5d")
    cluster = changed(started(200), "m1", "controllers", workloads=(Workload("Deployment", "coredns", 0, 2),))
    needs = replace(cluster.node("w1").kubelet.needs, pods=Pods(is_listed=True, waiting=(waiting,)))
    assert is_awaited(measured(changed(cluster, "w1", "kubelet", needs=needs))) is is_waited_for


def test_an_error_that_repeats_is_never_a_start():
    cluster = measured(started(10), LOADING)
    said = 'unable to transform key "/registry/secrets/a/b": identity transformer tried to read encrypted data'
    tail = tuple(f"E0104 10:00:0{n}.000000 1 cacher.go:478] failed to list *core.Secret: {said}" for n in (1, 2, 3))
    failing = changed(cluster, "m1", "apiserver", log_tail=tail, log_written=cluster.node("m1").apiserver.now)
    finding = Finding("apiserver.not_ready", "m1", "critical", "informer-sync", settling=True)
    assert expected([finding], cluster)[0].settling
    assert not expected([finding], failing)[0].settling


def test_nodes_are_only_measured_if_that_decides():
    assert not to_watch(diagnosis(), started(70))
    assert not to_watch(diagnosis(NOT_READY), started(40))
    assert not to_watch(diagnosis(replace(NOT_READY, settling=False)), started(70))
    assert to_watch(diagnosis(NOT_READY), started(70)) == {"m1": [], "m2": [], "m3": [], "w1": ["kubelet"]}


def test_what_comes_back_is_progress_and_a_failed_measurement_is_none(tmp_path, monkeypatch):
    monkeypatch.setattr(motion_read, "in_parallel", lambda hosts, do: [do(host) for host in hosts])
    store, work = RunStore(tmp_path), Work(lambda name, args, host: "cut off" if host == "m2" else "")

    def signs(*findings):
        assert read_once("motions", work, store, started(70), findings)
        return {host: bool(each.sign) for host, each in store.facts()["motions"].items()}

    both = (NOT_READY, replace(NOT_READY, host="m3"))
    assert signs(*both) == {"m1": False, "m3": False, "w1": False}
    assert signs(NOT_READY)["w1"]
    signs(*both)
    assert not signs(NOT_READY)["w1"]  # a node that comes and goes is no progress


def sign_of(tmp_path, shell, program="pass", name="etcd", jobs="", links=(), **args):
    """Watch a real process that stands for the program of that name."""
    machine = Machine(tmp_path, shell, places={"/var/log/containers": tmp_path / "containers"})
    machine.program(
        "systemctl", f"case $1 in show) echo \"U=$(cut -d . -f 1 /proc/uptime)000000\" ;; *) echo '{jobs}' ;; esac"
    )
    for folder in ("containers", "ingest"):
        (tmp_path / folder).mkdir()
    for number, (link, ago) in enumerate(links):
        (path := tmp_path / "containers" / f"{link}-{number:064x}.log").touch()
        os.utime(path, (time.time() - ago,) * 2)
    code = f"import time\nkept, layer = [], open('ingest/data', 'wb', 0)\nprint(flush=True)\n{program}\ntime.sleep(60)"
    with subprocess.Popen([sys.executable, "-c", code], stdout=subprocess.PIPE, cwd=tmp_path) as process:
        try:
            process.stdout.readline()
            found = (
                f'kr_find_own() {{ KR_PIDS=" {process.pid}"; [ "$1" = {name} ]; }}; kr_between_polls() {{ sleep 0.1; }}'
            )
            return machine.run("motion.sh", found, programs="etcd", **args).values["sign"]
        finally:
            process.kill()


LOOP = "for _ in range(300):\n  time.sleep(0.05)\n  "
DNS = "coredns-5d-x_kube-system_coredns"


@pytest.mark.parametrize(
    ("given", "sign"),
    [
        ({"links": [(DNS, 200), (DNS, 5), ("web_shop_web", 5), ("etcd-m1_kube-system_etcd", 5)]}, ""),
        ({"links": [(DNS, 2000), (DNS, 5)]}, "the pod coredns-5d-x has just started"),
        ({"links": [(DNS, 5)], "crashing": "kube-proxy-x\ncoredns-5d-x"}, ""),
        ({"links": [(DNS, 5)], "crashing": "coredns-5d"}, "the pod coredns-5d-x has just started"),
        ({"jobs": "91 kubelet.service start waiting"}, "the machine is booting"),
        ({"program": f"{LOOP}kept.append(b'x' * 2**20)"}, LOADING),
        ({"program": "while True: pass"}, "etcd is busy with its start"),
        ({"name": "containerd"}, ""),
        (
            {"name": "containerd", "program": f"{LOOP}layer.write(b'x')"},
            "an image is being pulled",
        ),
    ],
)
def test_the_node_names_what_advances(tmp_path, shell, given, sign):
    assert sign_of(tmp_path, shell, **given) == sign


@pytest.mark.parametrize("sign", ["", LOADING])
def test_hosts_that_wait_share_one_look_and_stall_without_a_sign(tmp_path, monkeypatch, sign):
    monkeypatch.setattr(motion_read, "in_parallel", lambda hosts, do: [do(host) for host in hosts])
    monkeypatch.setattr(motion, "diagnosed", lambda cluster: diagnosis(NOT_READY))
    store, work, looks = RunStore(tmp_path), Work(lambda *asked: f"@value sign {sign}\n@done\n"), []

    def cluster_known():
        now, motions = started(70).now, store.facts().get("motions", {})
        return replace(started(70), motions={h: replace(m, sign_at=m.sign_at and now) for h, m in motions.items()})

    def evaluate(purpose):
        read_once("motions", work, store, cluster_known(), [NOT_READY], purpose)
        return diagnosis(NOT_READY), cluster_known()

    work.evaluate = evaluate
    work.cluster_known, work.inspect_again = cluster_known, lambda hosts: looks.append(list(hosts))
    assert [motion.has_stalled(work, store), motion.has_stalled(work, store)] == [not sign] * 2
    assert (looks, motion.was_still(store)) == ([["w1"]], not sign)


def overdue(cluster, repaired_ago=None):
    """Return the cluster after a wait without a sign, and after a repair that ended so many seconds ago."""
    attempts = {} if repaired_ago is None else {("swap_off", "w1"): "done"}
    at = None if repaired_ago is None else cluster.now - timedelta(seconds=repaired_ago)
    still = Motion(cluster.now, is_overdue=True, attempts=len(attempts), repaired_at=at)
    return replace(cluster, attempts=attempts, motions={"m1": still, "w1": still})


def test_neither_a_repair_nor_a_restart_is_waited_for_once_nothing_has_advanced():
    for cluster in (overdue(started(10)), overdue(started(9000), repaired_ago=100)):
        assert not is_awaited(cluster)
        assert (patience(diagnosis(NOT_READY), cluster, 240), motion.canary_seconds(cluster, 150)) == (0, 15)
    repaired_again = replace(cluster, attempts={**cluster.attempts, ("kubelet_start", "w1"): "done"})
    assert expected([NOT_READY], repaired_again)[0].settling


@pytest.mark.parametrize(
    ("repaired_ago", "tried_ago", "is_waited_for"),
    [(100, 130, True), (100, 30, False), (100, None, True), (400, 430, False), (None, 130, False)],
)
def test_a_back_off_is_waited_for_until_its_first_attempt_after_a_change(repaired_ago, tried_ago, is_waited_for):
    cluster = started(9000)
    pod = WaitingPod("kube-flannel/kube-flannel-ds-x", "CrashLoopBackOff", 900, "DaemonSet/kube-flannel-ds")
    needs = replace(cluster.node("w1").kubelet.needs, pods=Pods(is_listed=True, waiting=(pod,)))
    lines = (Line(cluster.now - timedelta(seconds=tried_ago), "no route"),) if tried_ago else ()
    words = AddonFacts(words=(LastWords(pod.name, "flannel", lines),))
    cluster = changed(cluster, "w1", "kubelet", needs=needs)
    cluster = replace(cluster, nodes=tuple(replace(node, addons=words, clock_skew=0) for node in cluster.nodes))
    assert is_still(diagnosis(NOT_READY), overdue(cluster, repaired_ago)) is not is_waited_for


def with_pods(*waiting, errors=()):
    cluster = started(9000)
    needs = replace(cluster.node("w1").kubelet.needs, pods=Pods(is_listed=True, waiting=waiting, errors=errors))
    return changed(cluster, "w1", "kubelet", needs=needs)


@pytest.mark.parametrize(("tried_ago", "is_waited_for"), [(130, True), (10, False)])
def test_a_sandbox_that_has_failed_since_the_repair_is_no_back_off(tried_ago, is_waited_for):
    pod = WaitingPod("kube-flannel/kube-flannel-ds-x", "Unknown", 900, "DaemonSet/kube-flannel-ds")
    cluster = with_pods(pod, errors=(StartError(pod.name, "sandbox", "network is unreachable", 9, 500, tried_ago),))
    assert is_still(diagnosis(NOT_READY), overdue(cluster, repaired_ago=100)) is not is_waited_for


def test_the_node_is_told_which_pods_crash():
    statuses = {"a": "CrashLoopBackOff", "b": "Error", "c": "ContainerCreating", "d": "Unknown"}
    cluster = with_pods(*(WaitingPod(f"kube-system/{name}", status, 900, "") for name, status in statuses.items()))
    assert crashing_pods(cluster.node("w1")) == ["a", "b"]


@pytest.mark.parametrize(
    ("waited", "sign", "is_overdue"), [(30, "", False), (50, "", True), (50, LOADING, False), (3000, LOADING, False)]
)
def test_only_a_sign_prolongs_a_wait(tmp_path, monkeypatch, waited, sign, is_overdue):
    monkeypatch.setattr(motion_read, "in_parallel", lambda hosts, do: [do(host) for host in hosts])
    store, work = RunStore(tmp_path), Work(lambda *asked: f"@value sign {sign}\n@done\n")
    store.put_note("waits-since", datetime.now(timezone.utc) - timedelta(seconds=waited))
    assert read_once("motions", work, store, started(10), [NOT_READY], "wait")  # although a kubelet has just started
    assert {each.is_overdue for each in store.facts()["motions"].values()} == {is_overdue}


@pytest.mark.parametrize("sign", ["", LOADING])
def test_more_time_is_only_advised_for_what_moves(sign):
    unknown = Outcome("etcd.quorum_lost", "m1", "could_not_tell", "no answer in 9 s", "the quorum is unknown")
    (step,) = next_steps(Diagnosis((), (), (), (unknown,)), measured(started(9000), sign))
    assert ("time_factor" in " ".join(step.command)) is bool(sign)
