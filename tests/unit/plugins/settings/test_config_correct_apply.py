"""config_correct: a change only stays if the failure that has pointed at it ends."""

from __future__ import annotations

import base64
import hashlib

import pytest
from builders.pods import with_pods
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.health_tests import Proof
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.history import ConfigFile
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import Pods, WaitingPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import trial
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.edits import config_correct_apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.primitives.change_lines import change_files
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.primitives.change_lines.single_change import (
    single_change,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused

OLD, NEW, POD = "a: 1\n", "a: 2\n", "kube-system/coredns-1"


@pytest.fixture
def node(monkeypatch):
    monkeypatch.setattr(change_files, "read_bytes", lambda *given, **named: OLD.encode())
    monkeypatch.setattr(trial, "wait", lambda seconds, problem: problem())

    def answer(script, args, host):
        if script == "change_files":
            work.text = base64.b64decode(args["contents_1"][0][1:]).decode()
        return "@value way 1\n@changed\n@done\n"

    work = Work(answer, "w1")
    work.text = OLD
    return work


def applied(work, **about):
    file = ConfigFile("/config.yaml", "yaml", sha256=hashlib.sha256(OLD.encode()).hexdigest(), text=OLD)
    change = {**single_change("set a", {file: NEW}, {"component": "kubelet"}), "health_test": "", **about}
    return list(config_correct_apply.apply(work, planned("config_correct", {"changes": [change]}, "w1")))


@pytest.mark.parametrize(
    ("pods", "text"),
    [
        (Pods(is_listed=True), NEW),
        (Pods(is_listed=True, waiting=(WaitingPod(POD, "CrashLoopBackOff", 90),)), OLD),
        (Pods(), OLD),
    ],
    ids=["ready", "it still exits", "unread"],
)
def test_the_change_stays_only_if_the_pod_is_seen_to_be_ready(node, pods, text):
    node.cluster_now = lambda: with_pods(pods)
    (part,) = applied(node, symptoms=["addon.dns_broken"], addon="kube-system/coredns", pods=[POD])
    assert [script for script, host in node.asked][:2] == ["change_files", "sandboxes_end"]
    assert node.text == text
    assert bool(part.failed) is (text == OLD)


def test_nothing_is_changed_for_an_error_that_is_over(node):
    with pytest.raises(StepRefused, match="nothing fails"):
        applied(node, symptoms=["kubelet.pods_stuck"], addon="", pods=[])
    assert node.asked == []


@pytest.mark.parametrize(
    ("after", "text"),
    [
        ({"logs@w1": "works", "logs@w2": "fails", "dns@w1": "works"}, NEW),
        ({"logs@w1": "fails", "logs@w2": "works", "dns@w1": "works"}, OLD),
        ({"logs@w1": "not_tested", "logs@w2": "works", "dns@w1": "works"}, OLD),
        ({"logs@w1": "works", "logs@w2": "fails", "dns@w1": "fails"}, OLD),
    ],
    ids=["served", "only another node is cured", "untested", "it breaks DNS"],
)
def test_the_change_stays_only_if_this_node_is_seen_to_serve_logs(node, monkeypatch, after, text):
    def proofs():
        states = after if node.text == NEW else {"logs@w1": "fails", "logs@w2": "fails", "dns@w1": "works"}
        return tuple(Proof(*key.split("@"), state, "") for key, state in states.items())

    node.proofs_now = node.proofs_known = proofs
    monkeypatch.setattr(trial, "try_further_correction", lambda work, trials: trial.StepResult())
    applied(node, symptoms=["node.logs_unavailable"], addon="", pods=[], health_test="logs")
    assert node.text == text
