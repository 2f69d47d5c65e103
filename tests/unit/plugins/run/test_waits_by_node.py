"""One node's open problem never ends the wait for another node."""

from dataclasses import replace

import pytest
from builders.captured import captured, changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.judge_result import _waiting
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import Pods, WaitingPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport, StepResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import proving, recovery_wait
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Diagnosis, Finding, Step

STARTING = Finding("apiserver.down", "m1", "critical", "", settling=True)
OPEN = [
    Finding("host.volume_unmounted", "w1", "critical", ""),
    Finding("etcd.member_data_lost", "m2", "critical", ""),
    Finding("node.pods_stranded", "m1", "critical", "", about="w9"),  # m1 only reports it
    Finding("addon.dns_broken", "m1", "critical", "", about="kube-system/coredns"),
]


def renewed():
    return replace(captured("current", "healthy"), attempts={("certs_renew", "m1"): "done"})


def diagnosis(*findings):
    return Diagnosis(findings, (), (), ())


@pytest.mark.parametrize("problem", OPEN, ids=lambda finding: finding.code)
def test_a_repaired_master_is_waited_for(problem):
    result = _waiting(diagnosis(problem, STARTING), renewed(), [], [])
    assert result["may_change"]
    assert not result["cannot_settle"]
    assert list(result["stuck_on"].values()) == [problem.id]
    assert "m1" not in result["stuck_on"]


def test_a_node_is_not_waited_for_if_its_cause_is_open_on_another_node():
    cause = Finding("etcd.quorum_lost", "m2", "critical", "")
    result = _waiting(diagnosis(cause, replace(STARTING, cause=cause.id)), renewed(), [], [])
    assert result["stuck_on"] == {"m1": cause.id, "m2": cause.id}
    assert result["cannot_settle"]


def test_a_problem_that_stops_no_component_does_not_end_the_wait_for_its_own_node():
    result = _waiting(diagnosis(replace(OPEN[0], host="m1"), STARTING), renewed(), [], [])
    assert result["stuck_on"] == {}
    assert result["may_change"]


def test_nothing_is_waited_for_if_the_other_nodes_are_well():
    assert _waiting(diagnosis(OPEN[0]), captured("current", "healthy"), [], [])["cannot_settle"]


@pytest.mark.parametrize("problem", [OPEN[0], Finding("host.unreachable", "w1", "critical", "")])
def test_the_health_tests_of_another_node_get_their_time(problem):
    pod = Finding("node.essential_pod_down", "m1", "critical", "", settling=True, about="kube-system/kube-proxy")
    assert proving.patience(diagnosis(problem, pod), renewed(), 240) == 240
    assert proving.patience(diagnosis(problem, replace(pod, host="w1")), renewed(), 240) == 15
    assert proving.patience(diagnosis(problem, replace(pod, cause=problem.id)), renewed(), 240) == 15


def test_the_wait_of_a_master_takes_the_blocked_nodes_last():
    cluster = renewed()
    args = recovery_wait.wait_args(cluster.node("m1"), list(cluster.nodes), cluster.now, {"w1": OPEN[0].id})
    assert "w1" not in args["nodes"]
    assert args["blocked_nodes"] == ["w1"]
    assert args["blocked_by"] == OPEN[0].id


def just_started(*owners):
    """Return a cluster in which the kubelet of w1 has just started, and pods of these owners crash there."""
    cluster = captured("current", "healthy")
    pods = tuple(WaitingPod("kube-system/pod", "CrashLoopBackOff", 100, owner=owner) for owner in owners)
    needs = replace(cluster.node("w1").kubelet.needs, pods=Pods(waiting=pods))
    return changed(cluster, "w1", "kubelet", active_for=10, needs=needs)


@pytest.mark.parametrize(
    ("owners", "attempts", "seconds"),
    [
        (["ReplicaSet/coredns-5d"], {}, 15),
        (["ReplicaSet/coredns-5d", "DaemonSet/kube-proxy"], {}, 240),
        (["ReplicaSet/coredns-5d"], {("certs_renew", "m1"): "done"}, 240),
    ],
    ids=["alone", "beside one that may start", "after a repair"],
)
def test_an_addon_that_only_the_operator_can_correct_is_no_reason_to_wait(owners, attempts, seconds):
    symptom = Finding("node.pod_network_broken", "w1", "critical", "", settling=True, about="dns", cause=OPEN[3].id)
    cluster = replace(just_started(*owners), attempts=attempts)
    assert proving.patience(diagnosis(OPEN[3], symptom), cluster, 240) == seconds


def test_the_facts_stay_valid_unless_a_step_is_made_or_planned_or_something_starts():
    cluster, step = just_started(), Step("swap_off", "host", "w1", "", ())
    starting = Finding("node.not_ready", "w1", "critical", "", settling=True)
    assert _waiting(diagnosis(OPEN[0]), cluster, [], [])["is_idle"]
    assert not _waiting(diagnosis(OPEN[0], starting), cluster, [], [])["is_idle"]
    assert not _waiting(replace(diagnosis(OPEN[0]), steps=(step,)), cluster, [], [])["is_idle"]
    assert not _waiting(diagnosis(), cluster, [StepReport.of(step, "done", StepResult())], [])["is_idle"]
