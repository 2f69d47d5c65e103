"""Pods that keep being killed: what counts, what does not, and when it is over."""

from __future__ import annotations

import json
import os
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.probe_functions import probe_output, probe_section

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.causes import link
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.engine import causes
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.runtime.churn import spell_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.runtime.churn import (
    Churn,
    ContainerEnd,
    Kill,
    OwnStep,
    Sandbox,
    parse_churn,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.proving import awaited
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding

NOW = 10_000
WEB, OTHER_WEB, PROXY = "shop/web-df64f8ffc-r97vj", "shop/web-df64f8ffc-sk5z2", "kube-system/kube-proxy-wb59p"
BOOTED = Churn(NOW, NOW - 3000, NOW - 3000)
OLD = Churn(NOW, 0, NOW - 7200)


def uid(pod):
    return pod.encode().hex() if pod.endswith("-m1") else f"{pod}-uid"


def lost(ago, pods=(WEB, PROXY), node=OLD, **more):
    """Return the node's facts with a new sandbox for each pod at each of the times, in seconds before now."""
    boxes = (Sandbox(NOW - at, pod, uid(pod), number) for number, at in enumerate(ago, 1) for pod in pods)
    return replace(node, sandboxes=tuple(sorted((*node.sandboxes, *boxes), key=lambda box: box.at)), **more)


def killed(ago, reason="Error", was_asked=False, is_logged=True, **pod_has):
    """The containers of two applications ended so many seconds ago, the last time by a signal."""
    pods, last = (WEB, "bank/ledger-0"), NOW - ago[-1]
    kills = (Kill(pod, uid(pod), "main", len(ago), reason, NOW - ago[0] + 5, last, **pod_has) for pod in pods)
    ends = (ContainerEnd(NOW - at, uid(pod), "main", was_asked) for at in ago for pod in pods if is_logged)
    return replace(OLD, kills=tuple(kills), ends=tuple(ends))


def one_after_the_other(*pods):
    node = OLD
    for number, pod in enumerate(pods):
        node = lost([30 + 300 * number], [pod], node)
    return node


@pytest.mark.parametrize(
    "churn",
    [
        pytest.param(lost([90, 30]), id="twice within a minute"),
        pytest.param(lost([5000, 3200, 1400]), id="every half hour"),
        pytest.param(lost([2900, 200, 100], node=BOOTED), id="after a boot"),
        pytest.param(one_after_the_other(WEB, PROXY, "a/db-0", OTHER_WEB), id="another pod each time"),
        pytest.param(killed([200, 100]), id="killed in their sandboxes"),
        pytest.param(killed([200, 100], is_probed=True), id="not by their probes"),
        pytest.param(killed([200, 100], "OOMKilled"), id="the node lacks memory"),
        pytest.param(killed([200, 100], is_logged=False), id="another runtime"),
    ],
)
def test_churn(churn):
    assert spell_of(churn) is not None


@pytest.mark.parametrize(
    "churn",
    [
        pytest.param(lost([30]), id="one restart of the runtime"),
        pytest.param(lost([200, 30], node=BOOTED), id="a boot and one restart"),
        pytest.param(lost([4000, 30]), id="two restarts an hour apart"),
        pytest.param(lost([90, 60, 30], [WEB, OTHER_WEB]), id="one workload"),
        pytest.param(lost([90, 30], ["kube-system/etcd-m1", "kube-system/kube-apiserver-m1"]), id="moved manifests"),
        pytest.param(
            replace(OLD, sandboxes=tuple(Sandbox(NOW - at, pod, f"{at}-{pod}", 0) for at in (9, 99) for pod in "ab")),
            id="rollouts and Jobs",
        ),
        pytest.param(lost([200, 30], steps=(OwnStep("runtime_config", NOW - 50, NOW - 45),)), id="our own repair"),
        pytest.param(replace(killed([200, 100]), kills=()), id="applications crash"),
        pytest.param(killed([200, 100], was_asked=True, is_probed=True), id="their probes fail"),
        pytest.param(killed([200, 100], is_logged=False, is_probed=True), id="their probes may fail"),
        pytest.param(killed([200, 100], "OOMKilled", is_limited=True), id="their own limits"),
        pytest.param(lost([95], [WEB, "bank/ledger-0"], killed([300, 200, 100])), id="crashes, then one restart"),
    ],
)
def test_no_churn(churn):
    assert spell_of(churn) is None


@pytest.mark.parametrize(
    ("ago", "step", "is_over"),
    [
        ((1200, 600), None, False),
        ((1900, 1300), None, True),
        ((1200, 600), ("swap_off", 300), False),
        ((1200, 600), ("runtime_cgroup", 60), False),
        ((1200, 600), ("runtime_cgroup", 100), True),
        ((1200, 600, 200), ("runtime_cgroup", 300), True),
        ((1200, 600, 200, 130), ("runtime_cgroup", 300), False),
        ((400, 300, 60), ("runtime_cgroup", 100), False),
    ],
)
def test_it_is_only_over_after_a_quiet_time(ago, step, is_over):
    steps = (OwnStep(step[0], NOW - step[1], NOW - step[1]),) if step else ()
    assert (spell_of(lost(ago, steps=steps)) is None) == is_over


def findings(churn, **facts):
    return diagnosed(changed(captured("current", "healthy"), "w1", "kubelet", churn=churn, **facts)).critical


def test_without_a_known_cause_it_is_the_finding():
    (found,) = findings(lost([90, 30], runtime_starts=(NOW - 99, NOW - 39), jobs=("/etc/cron.d/tidy",)))
    assert (found.code, found.cause, found.settling) == ("node.pods_killed", "", False)
    assert found.summary == "pods on w1 keep being killed: 2 pods, about every 60 s"
    assert all(words in " ".join(found.evidence) for words in ("sandbox 2 times", "KillMode", "/etc/cron.d/tidy"))


def test_a_known_cause_explains_it():
    found = findings(lost([90, 30]), stray_pods=("a.slice",))
    assert [each.cause for each in found] == ["", "runtime.cgroup_driver@w1"]


@pytest.mark.parametrize("code", ["addon.proxy_broken", "node.essential_pod_down", "etcd.member_unreachable"])
def test_it_explains_the_failure_of_its_victims(code):
    found = (Finding(code, "m1", "critical", "fails"), Finding("node.pods_killed", "m1", "critical", "killed"))
    assert [each.cause for each in link(found, captured("current", "healthy"), causes())] == ["", "node.pods_killed@m1"]


def test_after_a_repair_the_run_waits_for_the_proof():
    found = findings(lost([300, 200], steps=(OwnStep("runtime_cgroup", NOW - 60, NOW - 10),)))
    assert [each.code for each in awaited(found)] == ["node.pods_killed"]


def parsed(shell, tmp_path, function, name, text):
    (tmp_path / "input").write_text(text)
    script = f"kr_val churn '1800000000 0 1'; read_it() {{ {function} <{tmp_path}/input; }}; kr_out {name} read_it"
    return parse_churn(probe_section(shell, script))


@pytest.mark.parametrize(
    ("pod", "container"),
    [
        (
            "&PodSandboxMetadata{Name:web-1,Uid:8c-1f,Namespace:shop,Attempt:3,}",
            "&ContainerMetadata{Name:web,Attempt:3,}",
        ),
        (r"name:\"web-1\"  uid:\"8c-1f\"  namespace:\"shop\"  attempt:3", r"name:\"web\"  attempt:3"),
    ],
)
def test_the_journal_of_containerd(shell, tmp_path, pod, container):
    box, first, second = (digit * 64 for digit in "abc")
    messages = (
        '"starting containerd" revision=1',
        f'"RunPodSandbox for {pod}"',
        rf'"RunPodSandbox for {pod} returns sandbox id \"{box}\""',
        rf'"CreateContainer within sandbox \"{box}\" for {container} returns container id \"{first}\""',
        f'"shim disconnected" id={first}',
        f'"cleaning up after shim disconnected" id={first} namespace=k8s.io',
        rf'"CreateContainer within sandbox \"{box}\" for {container} returns container id \"{second}\""',
        rf'"StopContainer for \"{second}\" with timeout 2 (s)"',
        f'"shim disconnected" id={second}',
        f'"shim disconnected" id={box}',
    )
    lines = (f"1970-01-01T00:01:0{n}+0000 w1 containerd[2]: level=info msg={text}\n" for n, text in enumerate(messages))
    found = parsed(shell, tmp_path, "kr_churn_events", "churn_events", "".join(lines))
    assert (found.runtime_starts, found.sandboxes) == ((60,), (Sandbox(62, "shop/web-1", "8c-1f", 3),))
    assert found.ends == (ContainerEnd(64, "8c-1f", "web", False), ContainerEnd(68, "8c-1f", "web", True))


def test_the_pods_of_the_api(shell, tmp_path):
    def pod(name, code, policy="Always", **container):
        end = {"exitCode": code, "reason": "Error", "message": "hunter2"}
        end |= {"startedAt": "1970-01-01T00:01:00Z", "finishedAt": "1970-01-01T00:02:00Z"}
        status = {"name": "main", "state": {"running": {}}, "lastState": {"terminated": end}, "restartCount": 4}
        whole = {
            "metadata": {"name": name, "namespace": "shop", "uid": "1-a"},
            "spec": {"containers": [{"name": "main", **container}], "restartPolicy": policy},
            "status": {"containerStatuses": [{"name": "side", "restartCount": 0}, status]},
        }
        return json.dumps({"cells": [name], "object": whole}, separators=(",", ":"))

    guarded = pod("db", 143, resources={"limits": {"cpu": "1", "memory": "1Gi"}}, livenessProbe={})
    text = "\n".join((pod("web", 137), pod("crashes", 1), pod("job", 137, "OnFailure"), guarded, "@code=200"))
    plain = Kill("shop/web", "1-a", "main", 4, "Error", 60, 120)
    kills = parsed(shell, tmp_path, "kr_churn_kills", "churn_kills", text).kills
    assert kills == (plain, replace(plain, pod="shop/db", is_probed=True, is_limited=True))


@pytest.mark.parametrize(
    ("starts", "is_read"),
    [([(500, "a", 1), (500, "b", 2)], True), ([(500, "a", 1), (600, "a", 2), (600, "b", 0), (50, "c", 1)], False)],
)
def test_more_is_only_read_if_several_pods_were_started_again_lately(shell, tmp_path, starts, is_read):
    (tmp_path / "var/log/containers").mkdir(parents=True)
    for number, (at, pod, restarts) in enumerate(starts):
        link = tmp_path / f"var/log/containers/{number}.log"
        link.symlink_to(f"/logs/shop_{pod}_1-{pod}/main/{restarts}.log")
        os.utime(link, (at, at), follow_symlinks=False)
    said = probe_output(shell, "kr_container_starts | kr_several_restarted 100 && echo read", root=tmp_path)
    assert bool(said) == is_read
