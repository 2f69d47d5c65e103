"""The repairs object_change and network_revert, and the redaction of the objects that the follow-up read reads."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from builders.captured import captured
from builders.probe_functions import follow_up_script, probe_output
from builders.small_steps import Machine
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.health_tests import Proof
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.object_edits import Field, ObjectEdit
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import trial
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.primitives.patch_object import (
    object_change_apply,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.primitives.patch_object.object_change_plan import (  # noqa: E501 - the path of a module cannot be wrapped
    _request,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo.object_undo import object_changes
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding

SCRIPTS = "object_change.sh"
PATH = "/api/v1/namespaces/a/services/b"
OBJECT = '{"metadata": {"name": "b", "uid": "1", "resourceVersion": "7"}}'


@pytest.mark.parametrize(
    ("after", "refused", "ready", "values"),
    [
        ("works", 0, True, [2, 4]),
        ("fails", 0, True, [2, 4, 3, 1]),
        ("works", 0, False, [2, 4, 3, 1]),
        ("works", 4, True, [2, 4, 1]),
    ],
)
def test_all_is_taken_back_unless_it_helps(monkeypatch, after, refused, ready, values):
    sent = []

    def answers(script, args, host):
        if script == "pod_replace":
            return f"pod namespace=a&kind=ReplicaSet&owner=dns-5d&ready={ready and bool(sent)}\n@done\n"
        sent.append(json.loads(args["body"])[-1]["value"])
        return "@refused changed meanwhile\n" if sent[-1] == refused else "@changed\n@done\n"

    for module in (trial, object_change_apply):
        monkeypatch.setattr(module, "wait", lambda seconds, attempt: attempt())
    work = Work(answers)
    work.proofs_known = lambda: [Proof("dns", "w1", "fails", "")]
    work.proofs_now = lambda: [Proof("dns", "w1", after, "")]
    requests = [_request(ObjectEdit(PATH, (Field(f"/spec/f{n}", n, n + 1),), awaits="a/dns")) for n in (1, 3)]
    step = planned("object_change", {"master": "m1", "requests": requests, "functions": ["dns"]})
    parts = list(object_change_apply.apply(work, step))
    assert (sent, "taken back" in parts[-1].failed) == (values, len(values) > 2)


def test_ready_pods_that_got_a_useless_change_are_replaced_again(monkeypatch):
    done = []

    def answers(script, args, host):
        if args.get("do") == "list":
            pod = f"namespace=a&kind=DaemonSet&owner=dns&node=w1&started=2027-01-01T00:00:00Z&uid={done.count('evict')}"
            return f"node name=w1&ready=True\npod {pod}&ready=True\n@done\n"
        done.append(args.get("do", "patch"))
        return "@changed\n@value code 201\n@done\n"

    monkeypatch.setattr(trial, "wait", lambda seconds, attempt: attempt())
    work = Work(answers)
    work.proofs_known = work.proofs_now = lambda: [Proof("dns", "w1", "fails", "")]
    requests = [_request(ObjectEdit(PATH, (Field("/data/a", "1", "2"),), restarts="a/dns"))]
    step = planned("object_change", {"master": "m1", "requests": requests, "functions": ["dns"]})
    assert list(object_change_apply.apply(work, step))[-1].failed
    assert done == ["patch", "evict"] * 2


def test_a_pod_that_exits_at_a_second_mistake_gets_an_addition(monkeypatch):
    sent, blamed = [], []

    def answers(script, args, host):
        if script == "pod_replace":
            return f"pod namespace=a&kind=ReplicaSet&owner=dns-5d&ready={'addition' in sent}\n@done\n"
        sent.append("patch")
        return "@changed\n@done\n"

    def addition(work, trials):
        findings = [Finding("addon.failing", host, "warning", "", about=f"a/{host}") for host in ("dns", "other")]
        blamed.extend(trials[0].criterion.blamed(captured("current", "healthy"), findings))
        sent.append("addition")
        return StepResult(changed=True)

    for module in (trial, object_change_apply):
        monkeypatch.setattr(module, "wait", lambda seconds, attempt: attempt())
    monkeypatch.setattr(trial, "try_further_correction", addition)
    work = Work(answers)
    work.proofs_known = work.proofs_now = tuple
    requests = [_request(ObjectEdit(PATH, (Field("/data/a", "1", "2"),), awaits="a/dns"))]
    step = planned("object_change", {"master": "m1", "requests": requests, "functions": []})
    assert not list(object_change_apply.apply(work, step))[-1].failed
    assert (sent, blamed) == (["patch", "addition"], ["addon.failing@dns"])


def test_a_deleted_object_comes_back_and_a_concurrent_change_refuses(tmp_path, shell):
    machine = Machine(tmp_path, shell)
    machine.answers({f"GET {PATH}": [(200, OBJECT), (404, "{}")], f"DELETE {PATH}": [(200, "{}")]})
    machine.answers({f"POST {PATH[:-2]}": [(201, OBJECT)], f"PATCH {PATH}": [(422, "{}")]})
    answer = machine.run(SCRIPTS, path=PATH, method="DELETE", body="{}", private="")
    change = object_changes(Path(answer.backup, "objects").read_text(), {PATH: "-"})[PATH]
    assert (change.fingerprints[::2], change.request) == (("missing",) * 2, ("POST", '{"metadata": {"name": "b"}}'))
    assert machine.run(SCRIPTS, path=PATH, method="POST", body="", private="").changed
    assert machine.asked("POST")[0].endswith('{"name": "b", "uid": "1", "resourceVersion":""}}')
    assert machine.run(SCRIPTS, path=PATH, method="PATCH", body="[]", private="").refused[0] == "changed"


@pytest.mark.parametrize("content", ["", "right"])
def test_a_cni_file_is_changed_and_restored(tmp_path, shell, content):
    machine, file = Machine(tmp_path, shell), tmp_path / "05.conflist"
    file.write_text("wrong")
    assert machine.run("network_revert.sh", path=file, content=content).changed
    assert (file.read_text() if file.exists() else None) == (content or None)
    assert machine.run("network_revert.sh", path=file, content=content, back="true").done
    assert file.read_text() == "wrong"


def test_an_object_without_secrets_arrives_unchanged(tmp_path, shell):
    data = {"Corefile": '.:53 {\n\trewrite name regex (.*)\\.net "{1}\\n" # ü & <\n}\n', "empty": ""}
    key = "kubectl.kubernetes.io/last-applied-configuration"
    whole = {"metadata": {"annotations": {key: json.dumps({"data": data}, separators=(",", ":")) + "\n"}}, "data": data}
    (tmp_path / "row").write_text(json.dumps({"cells": [], "object": whole}, separators=(",", ":")))
    said = probe_output(shell, f"{follow_up_script(tmp_path)}\nkr_safe_objects <{tmp_path}/row")
    assert json.loads(said)["object"] == {"metadata": {"annotations": {key: {"data": data}}}, "data": data}
