"""config_revert from the finding to the file, and the consent of the repairs that replace a whole file."""

from __future__ import annotations

import base64
import hashlib
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.pods import with_pods, without_sandbox
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.history import ConfigFile, History, Peer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.runtime.runtime import _fault_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import trial
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.edits import (
    config_revert_apply as config_revert,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding

TABLE = '[plugins."io.containerd.cri.v1.images".registry]\n  password = "%s"\n'
FIRST, SECOND = TABLE % "hunter2", TABLE % "hunter3"


def whole():
    return captured("current", "healthy").node("w1").runtime.config.content


def diagnosis(real, *allow, has_history=True):
    """containerd of w1 does not run with that configuration."""
    seen = real.replace("hunter2", "blanked").replace("hunter3", "blanked")
    cluster = captured("current", "healthy")
    config = replace(cluster.node("w1").runtime.config, content=seen, size=len(seen))
    cluster = changed(cluster, "w1", "runtime", config=config, config_problem=_fault_of(config)[1], active="failed")
    file = ConfigFile(config.path, "toml", "ok", hashlib.sha256(real.encode()).hexdigest(), 0, seen)
    history = History({"runtime": (file,)}) if has_history else None
    nodes = tuple(replace(each, history=history) if each.name == "w1" else each for each in cluster.nodes)
    return diagnosed(replace(cluster, nodes=nodes, allow=frozenset(allow)))


def written(step, there):
    sent = []

    def node(script, args, host):
        if script == "file_copy":
            return f"@value piece {base64.b64encode(there.encode()).decode()}\n@done\n"
        sent.append(base64.b64decode(args["contents_1"][0][1:]).decode())
        return "@value way 1\n@changed\n@done\n"

    assert [part.changed for part in config_revert.apply(Work(node, "w1"), step)] == [True]
    return sent[0]


@pytest.mark.parametrize(("has_history", "kind"), [(True, "config_revert"), (False, "runtime_config")])
def test_an_edited_file_is_only_changed_with_a_consent_that_shows_the_lines(has_history, kind):
    result = diagnosis(whole() + FIRST + SECOND, has_history=has_history)
    assert [(each.kind, each.consent) for each in result.refusals] == [(kind, "config.revert")]
    assert '-   password = "blanked"' in result.refusals[0].diff
    assert result.steps == ()


def test_the_real_file_keeps_its_setting_and_its_secret():
    real = whole() + FIRST + SECOND
    (step,) = diagnosis(real, "config.revert").steps
    assert "hunter" not in repr(step)
    assert written(step, real) == whole() + FIRST
    with pytest.raises(StepRefused, match="was changed after it was inspected"):
        written(step, real + "# more\n")


@pytest.mark.parametrize(("looks", "stays"), [("x--", True), ("xxx--", False), ("-x-x-x", False), ("xx--", True)])
def test_a_change_on_a_suspicion_stays_only_if_its_finding_goes(monkeypatch, looks, stays):
    """looks: x for each inspection that has the finding. The time is over after the third test."""
    files = [whole() + FIRST + SECOND]
    (step,) = diagnosis(files[0], "config.revert").steps
    assert step.args["components"][0]["suspected"] == {}, "its start proves the repair of a runtime that was down"
    step.args["components"][0]["suspected"] = {"node.not_ready": ""}
    del step.args["components"][0]["ways"][1:]
    found = iter([Finding("node.not_ready", "w1", "critical", "")] * (each == "x") for each in looks)
    monkeypatch.setattr(Work, "findings_now", lambda work: next(found))
    monkeypatch.setattr(trial, "wait", lambda seconds, attempt: attempt() and attempt() and attempt())

    def node(script, args, host):
        if script == "file_copy":
            return f"@value piece {base64.b64encode(files[-1].encode()).decode()}\n@done\n"
        assert args["sums"] == [hashlib.sha256(files[-1].encode()).hexdigest()]
        files.append(base64.b64decode(args["contents_1"][0][1:]).decode())
        return "@value way 1\n@changed\n@done\n"

    (part,) = config_revert.apply(Work(node, "w1"), step)
    assert (part.changed, "did not help" in part.failed) == (stays, not stays)
    assert files[-1] == (whole() + FIRST if stays else files[0])


def test_a_file_that_was_cut_off_is_restored_unasked():
    result = diagnosis(whole()[:30])
    assert [(each.kind, each.consent) for each in result.steps] == [("runtime_config", "")]


@pytest.mark.parametrize(
    ("damage", "repair"),
    [
        (lambda text: text.partition("    server:")[0], "kubelet_kubeconfig"),
        (lambda text: text.partition("kind:")[0] + "blanked\n", "kubelet_kubeconfig"),
        (lambda text: text.replace("server:", "sever:"), "config_revert"),
    ],
    ids=["cut in the CA", "cut in a key", "edited"],
)
def test_a_kubeconfig_that_was_cut_off_is_made_again_and_not_patched(damage, repair):
    cluster = changed(captured("current", "healthy"), "m2", "kubelet", kubeconfig_problem="has no current cluster")
    own, theirs = (cluster.node(name).kubelet.kubeconfig for name in ("m2", "m1"))
    now = int(cluster.now.timestamp())
    file = ConfigFile(own.path, "kubeconfig", "ok", "a", now - 60, damage(own.content))
    peer = Peer("m1", (ConfigFile(own.path, "kubeconfig", "ok", "b", 0, theirs.content),))
    history = History({"kubelet": (file,)}, now=now, peers={"kubelet": peer})
    nodes = tuple(replace(each, history=history) if each.name == "m2" else each for each in cluster.nodes)
    assert [each.repair for each in diagnosed(replace(cluster, nodes=nodes)).findings] == [repair]


@pytest.mark.parametrize("is_edited", [True, False])
@pytest.mark.parametrize(
    ("error", "points_at_it"),
    [
        ("can't get final child's PID from pipe: EOF", False),
        ("write /proc/self/oom_score_adj: permission denied", True),
    ],
)
def test_an_edit_of_the_runtime_is_only_offered_back_if_the_error_of_a_pod_points_at_it(is_edited, error, points_at_it):
    cluster = with_pods(without_sandbox(f"runc create failed: {error}"))
    path, now = cluster.node("w1").runtime.config.path, int(cluster.now.timestamp())
    text = whole().replace("restrict_oom_score_adj", "restrict_oom_core_adj") if is_edited else whole()
    own, peers = ConfigFile(path, "toml", "ok", "a", now - 60, text), ConfigFile(path, "toml", "ok", "b", 0, whole())
    history = History({"runtime": (own,)}, now=now, peers={"runtime": Peer("m1", (peers,))})
    nodes = tuple(replace(each, history=history) if each.name == "w1" else each for each in cluster.nodes)
    refusals = diagnosed(replace(cluster, nodes=nodes)).refusals
    assert [(each.kind, each.consent) for each in refusals] == [("config_revert", "config.revert")] * (
        is_edited and points_at_it
    )


@pytest.mark.parametrize(("lost", "repair"), [("r.io/pause:3", "image_copy"), ("r.io/new:1", "config_revert")])
def test_a_recent_flag_is_only_blamed_if_the_node_names_its_value(lost, repair):
    cluster = captured("current", "healthy")
    needs = replace(cluster.node("m1").kubelet.needs, errors=(f'failed to pull image "{lost}": dial tcp',))
    cluster = changed(cluster, "m1", "kubelet", needs=needs)
    path, now = "/etc/kubernetes/manifests/kube-scheduler.yaml", int(cluster.now.timestamp())
    before = (
        "apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\nspec:\n  containers:\n  - name: a\n    image: a\n"
        "    command:\n    - a\n"
    )
    own = ConfigFile(path, "manifest", "ok", "a", now - 60, f"{before}    - --helper=r.io/new:1\n")
    peer = Peer("m2", (ConfigFile(path, "manifest", "ok", "b", 0, before),))
    history = History({"kube-scheduler": (own,)}, now=now, peers={"kube-scheduler": peer})
    nodes = tuple(replace(each, history=history) if each.name == "m1" else each for each in cluster.nodes)
    (finding,) = diagnosed(replace(cluster, nodes=nodes)).findings
    assert ("changed shortly before: --helper" in finding.summary) == (repair == "config_revert")
    assert finding.repair == repair
