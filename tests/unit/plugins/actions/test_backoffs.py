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
from builders.captured import captured, changed
from builders.confined import confined
from builders.sh_files import sh_text

from ansible_collections.kuberevive.cluster.plugins.action.settle import ActionModule
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pod_needs import NamedFile
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer

ALL = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"]
UID = "0123456789abcdef0123456789abcdef"


def healthy():
    return captured("current", "healthy")


def waited(tmp_path, monkeypatch, cluster, host="m1", *, found=(), state="done", args=None, tags=("all",), reset=""):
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
    monkeypatch.setattr(ActionModule, "lock", lambda *args: None)
    monkeypatch.setattr(ActionModule, "cluster_known", lambda self: cluster)
    task = Task()
    task.args, task.check_mode = args or {}, False
    action = ActionModule(task, SimpleNamespace(), SimpleNamespace(), None, None, None)
    groups = {"masters": ["m1", "m2", "m3"], "workers": ["w1"]}
    result = action.run(task_vars={"inventory_hostname": host, "groups": groups, "ansible_run_tags": list(tags)})
    return result, calls, store


def test_the_kubelet_is_restarted_once_for_each_pod_as_a_step_of_the_run(tmp_path, monkeypatch):
    result, calls, store = waited(tmp_path, monkeypatch, healthy(), found=["etcd 100", "kube-scheduler 200"])
    assert [given["resettable"] for script, given in calls if script == "settle.sh"] == [ALL, ALL[1:], ALL[1:3]]
    assert [given["kubelet_started"] for script, given in calls if script != "settle.sh"] == [100, 200]
    assert [(step.kind, step.host, step.state) for step in store.steps()][1:] == 2 * [
        ("kubelet_backoff_reset", "m1", "done")
    ]
    assert (result["changed"], result["settled"], calls[0][1]["api_service"]) == (True, True, "10.96.0.1")


@pytest.mark.parametrize("found", ["coredns 100", "etcd $(reboot)", "etcd"])
def test_an_answer_that_was_not_asked_for_restarts_nothing(tmp_path, monkeypatch, found):
    result, calls, _ = waited(tmp_path, monkeypatch, healthy(), found=[found])
    assert [(script, given["resettable"]) for script, given in calls] == [("settle.sh", ALL), ("settle.sh", [])]
    assert not result["changed"]


def test_a_restart_that_has_failed_is_not_repeated(tmp_path, monkeypatch):
    _, calls, store = waited(tmp_path, monkeypatch, healthy(), found=["etcd 100"], reset="@failed it hangs")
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
    result, calls, _ = waited(tmp_path, monkeypatch, cluster(), found=["etcd 100"], **how)
    assert {(script, len(given["resettable"])) for script, given in calls} == {("settle.sh", 0)}
    assert not result["changed"]


def message(name, delay, uid=UID, space="kube-system"):
    return (
        f'E0108 pod_workers.go:1301] "Error syncing pod, skipping" err="failed to \\"StartContainer\\" for \\"{name}\\" '
        f'with CrashLoopBackOff: \\"back-off {delay} restarting failed container={name} pod={name}-m1_{space}({uid})\\""'
    )


@pytest.mark.parametrize(
    ("journal", "node", "expected"),
    [
        ([message("etcd", "2m40s")], {}, "etcd"),
        ([message("etcd", "5m0s").replace("back-off", "Back-off")], {"ended": 200}, "etcd"),
        ([message("kube-apiserver", "40s")], {}, "kube-apiserver"),
        ([message("kube-scheduler", "20s")], {}, "kube-scheduler"),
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
    text = confined("\n".join([stand_ins, sh_text("backoffs.sh"), "kr_long_backoff"]), tmp_path)
    done = subprocess.run([*shell, "-s"], input=text, capture_output=True, text=True, check=False, timeout=60)
    assert (done.stdout, done.returncode) == ((f"{expected} {started}\n", 0) if expected else ("", 1)), done.stderr
