"""A run that has repaired something ends the back-off of a static pod, and never where that could hurt."""

from __future__ import annotations

import os
import shlex
import subprocess
import time
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible.playbook.task import Task
from builders.admitting import NOTEBOOK, admission_of
from builders.captured import captured, changed
from builders.confined import confined
from builders.sh_files import sh_text

from ansible_collections.kuberevive.cluster.plugins.action.settle import ActionModule
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.admission import Admission
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pod_needs import NamedFile
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer

ALL = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"]
UID = "0123456789abcdef0123456789abcdef"


def healthy():
    return captured("current", "healthy")


def waited(
    tmp_path, monkeypatch, cluster, host="m1", *, found=(), state="done", args=None, tags=("all",), reset="", pods=None
):
    """Wait on the host while settle.sh finds these back-offs. Return the result, the scripts' arguments, the store."""
    store, calls, left = RunStore(tmp_path), [], list(found)
    for node in cluster.hosts:
        store.put_node(node)
    if state:
        store.add_step(StepReport("swap_off", "m1", "disable swap", (), state))

    def pipe(self, script, given, *more):
        calls.append((script, given))
        if script != "settle.sh":
            return Answer(0, reset or "@changed\n@did restarted the kubelet\n@done", "")
        return Answer(0, f"@value took 1\n@value backoff {left.pop(0)}\n@done" if left else "@done", "")

    monkeypatch.setattr(RunStore, "of_this_run", classmethod(lambda cls: store))
    monkeypatch.setattr(ActionModule, "pipe", pipe)
    monkeypatch.setattr(ActionModule, "admission", lambda *args: pods or Admission())
    monkeypatch.setattr(ActionModule, "lock", lambda *args: None)
    monkeypatch.setattr(ActionModule, "cluster_known", lambda self: cluster)
    task = Task()
    task.args, task.check_mode = args or {}, False
    action = ActionModule(task, SimpleNamespace(), SimpleNamespace(), None, None, None)
    groups = {"masters": ["m1", "m2", "m3"], "workers": ["w1"]}
    result = action.run(task_vars={"inventory_hostname": host, "groups": groups, "ansible_run_tags": list(tags)})
    return result, calls, store


def test_the_kubelet_is_restarted_once_for_each_pod_as_a_step_of_the_run(tmp_path, monkeypatch):
    result, calls, store = waited(
        tmp_path, monkeypatch, healthy(), found=["kubelet 100 etcd", "kubelet 200 kube-scheduler"]
    )
    assert [given["resettable"] for script, given in calls if script == "settle.sh"] == [ALL, ALL[1:], ALL[1:3]]
    assert [given["kubelet_started"] for script, given in calls if script != "settle.sh"] == [100, 200]
    assert [(step.kind, step.host, step.state) for step in store.steps()][1:] == 2 * [
        ("kubelet_backoff_reset", "m1", "done")
    ]
    assert (result["changed"], result["settled"], calls[0][1]["api_service"]) == (True, True, "10.96.0.1")


@pytest.mark.parametrize("found", ["kubelet 100 coredns", "kubelet $(reboot) etcd", "etcd", "sshd 1 etcd"])
def test_an_answer_that_was_not_asked_for_restarts_nothing(tmp_path, monkeypatch, found):
    result, calls, _ = waited(tmp_path, monkeypatch, healthy(), found=[found])
    assert [(script, given["resettable"]) for script, given in calls] == [("settle.sh", ALL), ("settle.sh", [])]
    assert not result["changed"]


@pytest.mark.parametrize(
    "pods",
    [
        pytest.param(admission_of(NOTEBOOK, labels={"pool": "fast"}), id="an application would be unready"),
        pytest.param(admission_of(replace(NOTEBOOK, name="kube-system/dns")), id="a pod of the system would end"),
        pytest.param(Admission(pods_unread="no answer"), id="the pods are unknown"),
    ],
)
def test_the_kubelet_of_a_master_keeps_running_if(tmp_path, monkeypatch, pods):
    result, calls, _ = waited(tmp_path, monkeypatch, healthy(), found=["kubelet 100 etcd"], pods=pods)
    assert [(script, given["resettable"]) for script, given in calls] == [("settle.sh", ALL), ("settle.sh", [])]
    assert not result["changed"]


def test_the_scheduler_is_restarted_once(tmp_path, monkeypatch):
    _, calls, store = waited(tmp_path, monkeypatch, healthy(), found=["kube-scheduler 100 kube-scheduler"])
    before, restart, after = (given for _, given in calls)
    assert (before["restarts_scheduler"], after["restarts_scheduler"], after["resettable"]) == (True, False, ALL)
    assert (restart["components"], restart["started"]) == (["kube-scheduler"], 100)
    assert list(store.steps())[-1].kind == "controller_restart"


def test_a_scheduler_that_could_not_start_again_keeps_running(tmp_path, monkeypatch):
    certs = (replace(c, state="empty") if c.name == "scheduler.conf" else c for c in healthy().node("m1").pki.certs)
    _, calls, _ = waited(tmp_path, monkeypatch, changed(healthy(), "m1", "pki", certs=tuple(certs)))
    assert [given["restarts_scheduler"] for _, given in calls] == [False]


def test_a_restart_that_has_failed_is_not_repeated(tmp_path, monkeypatch):
    _, calls, store = waited(tmp_path, monkeypatch, healthy(), found=["kubelet 100 etcd"], reset="@failed it hangs")
    assert (calls[-1][1]["resettable"], list(store.steps())[-1].state) == ([], "failed")


def without_ca():
    kubelet = healthy().node("m1").kubelet
    needs = replace(kubelet.needs, files=(NamedFile("the kubelet", "--flag", FileFact(kubelet.ca.path, "missing")),))
    return changed(healthy(), "m1", "kubelet", needs=needs, ca=replace(kubelet.ca, state="missing"))


def with_lost_member():
    lost = captured("current", "power-loss").node("m2").etcd
    return replace(healthy(), nodes=tuple(replace(n, etcd=lost) if n.name == "m2" else n for n in healthy().nodes))


@pytest.mark.parametrize(
    ("cluster", "how"),
    [
        pytest.param(without_ca, {}, id="the kubelet could not start again"),
        pytest.param(with_lost_member, {"host": "m2"}, id="the kubelet would start an etcd without data"),
        pytest.param(healthy, {"host": "w1"}, id="the pods of a worker would be unready"),
        pytest.param(healthy, {"state": ""}, id="nothing was repaired"),
        pytest.param(healthy, {"state": "failed"}, id="the repair has failed"),
        pytest.param(healthy, {"args": {"stuck": "etcd.quorum_lost@m1"}}, id="the cause is left"),
        pytest.param(healthy, {"args": {"seconds": 0}}, id="the run does not wait"),
        pytest.param(healthy, {"tags": ["host"]}, id="the operator has chosen the repairs"),
    ],
)
def test_no_kubelet_is_restarted_if(tmp_path, monkeypatch, cluster, how):
    result, calls, _ = waited(tmp_path, monkeypatch, cluster(), found=["kubelet 100 etcd"], **how)
    assert {(script, len(given["resettable"])) for script, given in calls} == {("settle.sh", 0)}
    assert not result["changed"]


def message(name, delay, uid=UID, space="kube-system"):
    said = f"back-off {delay} restarting failed container={name} pod={name}-m1_{space}({uid})"
    return f'E0108 pod_workers.go:1301] "Error syncing pod, skipping" err="… with CrashLoopBackOff: \\"{said}\\""'


@pytest.mark.parametrize(
    ("journal", "node", "expected"),
    [
        ([message("etcd", "2m40s")], {}, "etcd"),
        ([message("etcd", "5m0s").replace("back-off", "Back-off")], {"ended": 200}, "etcd"),
        ([message("kube-apiserver", "40s")], {}, "kube-apiserver"),
        ([message("kube-scheduler", "20s")], {}, "kube-scheduler"),
        ([message("kube-scheduler", "10s")], {"ended": 0}, ""),
        ([message("etcd", "20s")], {}, ""),  # over before a new kubelet would start it
        ([message("etcd", "2m40s")], {"ended": 150}, ""),
        ([message("kube-scheduler", "5m0s")], {"ready": "false"}, ""),
        ([message("etcd", "5m0s")], {"runs": "true"}, ""),
        ([message("etcd", "5m0s")], {"kubelet": 2}, ""),
        ([message("etcd", "5m0s", "1c0e5d9a-0000-4000-8000-000000000000")], {}, ""),  # a pod of the API
        ([message("etcd", "5m0s", space="shop")], {}, ""),
        ([], {}, ""),
    ],
)
def test_only_a_long_back_off_of_a_static_pod_is_reported(shell, tmp_path, journal, node, expected):
    now, log = int(time.time()), tmp_path / "3.log"
    log.touch()
    os.utime(log, (now - node.get("ended", 5),) * 2)
    started = now - node.get("kubelet", 900)
    stand_ins = f"""KR_ARG_RESETTABLE='{" ".join(ALL)}' KR_URL=
    kr_own_process() {{ {node.get("runs", "false")}; }}
    kr_ready_at() {{ {node.get("ready", "true")}; }}
    kr_pod_log() {{ KR_LOG={log}; }}
    kr_started() {{ echo {started}; }}
    kr_log_end() {{ printf '%s\\n' {shlex.join(["other", *journal])}; }}"""
    text = confined("\n".join([stand_ins, sh_text("backoff.sh"), sh_text("backoffs.sh"), "kr_long_backoff"]), tmp_path)
    done = subprocess.run([*shell, "-s"], input=text, capture_output=True, text=True, check=False, timeout=60)
    assert (done.stdout, done.returncode) == ((f"kubelet {started} {expected}\n", 0) if expected else ("", 1)), (
        done.stderr
    )


@pytest.mark.parametrize(
    ("stale", "api_started", "logged", "is_restarted"),
    [
        ("kube-system/kube-scheduler ", 1100, "Failed to watch *v1.Pod", True),
        ("kube-system/kube-controller-manager kube-system/kube-scheduler ", 1021, "failed to list", True),
        ("kube-system/kube-controller-manager ", 1100, "Failed to watch *v1.Pod", False),  # another one leads
        ("", 1100, "Failed to watch *v1.Pod", False),
        ("kube-system/kube-scheduler ", 1005, "Failed to watch *v1.Pod", False),
        ("kube-system/kube-scheduler ", 1100, "attempting to acquire leader lease kube-system/kube-scheduler", False),
        ("kube-system/kube-scheduler ", 1100, '"Attempting to acquire leader lease..."', False),
        ("kube-system/kube-scheduler ", 1100, "", False),
    ],
)
def test_only_a_scheduler_that_has_never_read_the_cluster_is_reported(
    shell, tmp_path, stale, api_started, logged, is_restarted
):
    (tmp_path / "0.log").write_text(logged)
    stand_ins = f"""KR_ARG_RESTARTS_SCHEDULER=true KR_STALE='{stale}'
    kr_own_process() {{ :; }}
    kr_pod_log() {{ KR_LOG={tmp_path}/0.log; }}
    kr_started() {{ if [ "$1" = kube-apiserver ]; then echo {api_started}; else echo 1000; fi; }}"""
    text = confined("\n".join([stand_ins, sh_text("backoffs.sh"), "kr_long_backoff"]), tmp_path)
    done = subprocess.run([*shell, "-s"], input=text, capture_output=True, text=True, check=False, timeout=60)
    assert done.stdout == ("kube-scheduler 1000 kube-scheduler\n" if is_restarted else ""), done.stderr
