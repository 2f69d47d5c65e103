"""No step starts or restarts a kubelet unasked that would end a running pod, stay down, or undo a maintenance."""

from __future__ import annotations

import json
from contextlib import nullcontext
from dataclasses import replace
from datetime import timedelta
from unittest.mock import Mock

import pytest
from builders.admitting import NOTEBOOK, RELABELLED, UNTESTED, admission_of, with_admission
from builders.captured import captured, changed
from builders.next_boot import lab, with_text
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions import awaiting
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.evaluate import READS, Known, Scope
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.admission import (
    Admission,
    BoundPod,
    Container,
    LocalPod,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.guards.kubelet_gate.gate import check_kubelets
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.guards.kubelet_gate.put_off import (
    PUT_OFF,
    put_off_hosts,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.visits import order
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.primitives.restart_component.restart_args import (  # noqa: E501 - the path of a module cannot be wrapped
    kubelet_reset_args,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo import run_undo
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo.undo import Undo
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed, with_consents
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.proving import steps_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.recovery_wait import may_get_api
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.codec import from_untrusted, to_plain

registry.load()
FITTING = admission_of(NOTEBOOK, labels={"pool": "fast"})
CONFIG = "/var/lib/kubelet/config.yaml"


def healthy():
    return captured("current", "healthy")


def expiring(certificate="serving", hosts=("w1",)):
    cluster = healthy()
    for host in hosts:
        own = getattr(cluster.node(host).kubelet, certificate)
        soon = replace(own, not_before=cluster.now - timedelta(days=345), not_after=cluster.now + timedelta(days=20))
        cluster = changed(cluster, host, "kubelet", rotates=False, **{certificate: soon})
    return cluster


def with_unit(cluster, name, **state):
    units = tuple(replace(unit, **state) if unit.name == name else unit for unit in cluster.node("w1").host.units)
    return changed(cluster, "w1", "host", units=units)


def stopped(cluster, enabled="disabled"):
    cluster = with_unit(cluster, "kubelet", active="inactive", enabled=enabled)
    return changed(cluster, "w1", "kubelet", running=False, healthz="", active="inactive", enabled=enabled)


def with_node_object(cluster, **fields):
    """Change the Node w1. Without fields, delete it."""
    for master in cluster.masters:
        others = [node for node in master.controllers.nodes if node.name != "w1"]
        own = [replace(node, **fields) for node in master.controllers.nodes if node.name == "w1" and fields]
        cluster = changed(cluster, master.name, "controllers", nodes=(*others, *own))
    return cluster


def steps(cluster, host="w1"):
    return {step.kind: step for step in diagnosed(cluster).steps if step.host == host}


def questions(cluster):
    return {refusal.kind: refusal.consent for refusal in diagnosed(cluster).refusals if refusal.host == "w1"}


def gate(kind, cluster, host="w1", **args):
    return check_kubelets(registry.KINDS[kind], cluster.node(host), cluster, args)


def test_a_warning_does_not_kill_a_pod_unasked():
    diagnosis = diagnosed(with_admission(expiring(), RELABELLED))
    (refusal,) = diagnosis.refusals
    assert diagnosis.steps == ()
    assert refusal.consent == "node.restart_kubelet"
    assert refusal.diff == (
        "- pod research/notebook on w1 ends, because its nodeSelector needs the label pool=fast, which the node has"
        " lost; its emptyDir is lost with it; no controller creates it again",
    )


def test_a_renewal_that_harms_no_pod_is_unasked_and_restarts_one_kubelet_at_a_time():
    step = steps(with_admission(expiring(), FITTING))["kubelet_serving"]
    assert step.consent == ""
    assert registry.KINDS[step.kind].is_alone(step.args)


def test_a_healthy_kubelet_is_started_before_the_next_one_is_stopped():
    step = steps(with_admission(expiring("client"), FITTING))["kubelet_credential"]
    assert registry.KINDS[step.kind].is_alone(step.args)
    assert step.args["then"]["kind"] == "kubelet_start"


def test_one_yes_covers_the_stop_and_the_start_but_no_other_pod():
    cluster = with_admission(expiring("client"), RELABELLED)
    answered = with_consents(cluster, [diagnosed(cluster).refusals[0].bound_consent])
    assert set(steps(answered)) == {"kubelet_credential", "kubelet_start"}
    two = admission_of(NOTEBOOK, replace(NOTEBOOK, uid="2-b", name="research/other"))
    assert steps(with_admission(answered, two)) == {}


ALWAYS = [name for name, kind in sorted(registry.KINDS.items()) if kind.restarts == registry.Restarts("kubelet")]


@pytest.mark.parametrize("kind", ALWAYS)
def test_every_kind_that_restarts_a_kubelet_asks(kind):
    with pytest.raises(registry.Refuse, match="would end research/notebook"):
        gate(kind, with_admission(healthy(), RELABELLED))


def test_a_restore_minds_the_kubelets_of_other_nodes():
    with pytest.raises(registry.Refuse, match="that of w1 would end"):
        gate("etcd_quorum_restore", with_admission(healthy(), RELABELLED), "m1", pauses=["w1"])


def test_a_hold_minds_the_kubelet_that_it_restarts():
    with pytest.raises(registry.Refuse, match="would end research/notebook"):
        gate("etcd_hold", with_admission(healthy(), RELABELLED), pauses=["w1"])


def test_a_restart_of_the_runtime_only_asks_if_it_takes_the_kubelet_along():
    assert gate("runtime_config", with_admission(healthy(), RELABELLED)).consents == ()
    bound = replace(RELABELLED, stops_with=("containerd",))
    with pytest.raises(registry.Refuse, match="would end research/notebook"):
        gate("runtime_config", with_admission(healthy(), bound))


def test_the_start_of_a_runtime_below_a_running_kubelet_asks_nothing():
    cluster = with_admission(changed(healthy(), "w1", "runtime", active="failed"), RELABELLED)
    assert gate("runtime_config", cluster).consents == ()


def test_an_evidence_archive_keeps_what_was_read():
    admission = replace(RELABELLED, boot=lab().node("w1").boot)
    assert from_untrusted(Admission, json.loads(json.dumps(to_plain(admission))), []) == admission


@pytest.mark.parametrize(("admission", "may_reset"), [(FITTING, "yes"), (RELABELLED, ""), (UNTESTED, "")])
def test_a_restart_that_only_saves_time_is_left_out(admission, may_reset):
    cluster = with_admission(healthy(), admission, "m1")
    assert kubelet_reset_args(cluster.node("m1"), cluster) == {"may_reset": may_reset}


@pytest.mark.parametrize(
    "undo", [Undo(kinds=("kubelet_config",)), Undo(switches=("try-restart kubelet.service",)), Undo(etcd=("w1",))]
)
def test_a_rollback_names_the_pod_that_it_would_end(undo):
    work = Work(lambda *asked: "", "w1")
    work.store.node = healthy().node
    work.admission = lambda cluster, host: RELABELLED
    with pytest.raises(StepRefused, match="pod research/notebook on w1 ends") as refused:
        run_undo.check_kubelets(work, undo, healthy())
    run_undo.check_kubelets(work, undo, with_consents(healthy(), [refused.value.consent]))


@pytest.mark.parametrize("admission", [UNTESTED, Admission(pods_unread="no answer")])
def test_pods_that_cannot_be_tested_need_the_consent(admission):
    assert questions(with_admission(expiring(), admission)) == {"kubelet_serving": "node.restart_kubelet"}


def test_without_an_api_the_pods_of_the_system_are_no_reason_to_ask():
    system = (
        LocalPod("1-a", "kube-system/coredns-1", is_running=True),
        LocalPod("2-b", "calico-system/calico-node-1", is_running=True, is_of_daemon_set=True),
    )
    assert "kubelet_serving" in steps(with_admission(expiring(), replace(UNTESTED, pods=system)))


def test_a_pod_with_data_that_the_api_lacks_is_named_unless_a_restore_has_lost_it():
    cluster = with_admission(expiring(), replace(FITTING, objects=replace(FITTING.objects, pods=())))
    assert questions(cluster) == {"kubelet_serving": "node.restart_kubelet"}
    assert questions(replace(cluster, attempts={("etcd_quorum_restore", "m1"): "done"})) == {}


def test_a_stopped_kubelet_asks_for_a_pod_that_it_would_end():
    cluster = with_admission(stopped(healthy(), "enabled"), RELABELLED)
    assert questions(cluster) == {"kubelet_start": "node.restart_kubelet"}


def test_a_stopped_kubelet_starts_without_an_api_and_names_its_pods():
    step = steps(with_admission(stopped(healthy(), "enabled"), UNTESTED))["kubelet_start"]
    assert "research/notebook" in step.warnings[0]


def test_the_power_loss_needs_no_consent():
    cluster = captured("current", "power-loss")
    after_boot = Admission(pods=(LocalPod("1-a", "research/notebook", has_empty_dir=True),))
    read = diagnosed(with_admission(cluster, after_boot, "m1", "m2", "m3", "w1"))
    assert "kubelet_start@w1" in [step.id for step in read.steps]
    assert (read.steps, read.refusals) == (diagnosed(cluster).steps, diagnosed(cluster).refusals)


def test_with_expired_certificates_the_question_waits_for_the_renewal():
    cluster = captured("current", "power-loss")
    cluster = with_admission(changed(cluster, "w1", "kubelet", running=True, healthz="ok"), UNTESTED)
    with pytest.raises(registry.Refuse, match="new certificates") as refused:
        gate("kubelet_credential", cluster)
    assert (refused.value.consent, refused.value.later) == ("", True)
    with pytest.raises(registry.Refuse, match="may end research/notebook") as refused:
        gate("kubelet_credential", replace(cluster, attempts={("certs_renew", "m1"): "done"}))
    assert refused.value.consent == "node.restart_kubelet"


def expired_under_running_pods():
    """All certificates have expired, but no machine has rebooted."""
    cluster = captured("current", "power-loss")
    for node in cluster.nodes:
        cluster = changed(cluster, node.name, "kubelet", running=True, healthz="ok", active="active", enabled="enabled")
    return with_admission(cluster, UNTESTED, "m1", "m2", "m3", "w1")


def just_renewed():
    """The same when the kubelets have their turn: no API server is back yet."""
    cluster = expired_under_running_pods()
    cluster = predict(cluster, [step for step in diagnosed(cluster).steps if step.phase in ("host", "pki")])
    return replace(cluster, predicted=frozenset(), attempts=dict.fromkeys(cluster.predicted, "done"))


def test_expired_kubelets_with_running_pods_are_put_off_until_the_controllers_have_their_turn():
    first = diagnosed(expired_under_running_pods())
    assert not any(refusal.consent for refusal in first.refusals)
    assert {"m1", "w1"} <= put_off_hosts(diagnosed(just_renewed())) <= set(order(first)["controllers"])


@pytest.mark.parametrize(
    ("admission", "hosts", "attempts", "kinds"),
    [
        (FITTING, ["w1"], {}, ["kubelet_credential", "kubelet_start"]),
        (FITTING, ["w1"], {("kubelet_start", "w1"): "done"}, ["kubelet_credential", "kubelet_start"]),
        (FITTING, ["w1"], {("kubelet_credential", "w1"): "failed", ("kubelet_start", "w1"): "done"}, []),
        (FITTING, [], {}, []),
        (RELABELLED, ["w1"], {}, []),
    ],
)
def test_the_second_turn_makes_the_harmless_repairs_that_were_put_off(admission, hosts, attempts, kinds):
    cluster = replace(with_admission(expiring("client"), admission), attempts=attempts)
    assert [step.kind for step in steps_of(diagnosed(cluster), cluster, [PUT_OFF], hosts)] == kinds


def test_the_second_turn_waits_until_an_api_server_works(monkeypatch):
    clusters = [just_renewed(), just_renewed(), replace(healthy(), attempts={("certs_renew", "m1"): "done"})]
    answers = iter([(diagnosed(cluster), cluster) for cluster in clusters])
    monkeypatch.setattr(awaiting, "evaluate", lambda work, scope: next(answers))
    monkeypatch.setattr(awaiting, "_PAUSE", 0)
    work = Mock()
    assert awaiting.await_api(work, Scope("nothing", {}, {}), 360)[1] is clusters[-1]
    assert work.inspect_again.call_count == 2


def test_no_api_server_is_awaited_unless_the_control_plane_was_repaired():
    cluster = replace(just_renewed(), attempts={("service_start", "w1"): "done"})
    assert not may_get_api(diagnosed(cluster), cluster)


def test_a_restore_cannot_wait_for_an_api_so_its_question_names_the_pods_at_once():
    with pytest.raises(registry.Refuse, match="may end research/notebook") as refused:
        gate("etcd_quorum_restore", with_admission(healthy(), UNTESTED, "m1"), "m1", pauses=[])
    assert not refused.value.later


@pytest.mark.parametrize(("admission", "restarts"), [(FITTING, True), (UNTESTED, False)])
def test_etcd_gets_its_data_back_without_a_restart_that_would_need_a_question(admission, restarts):
    cluster = with_admission(healthy(), admission, "m1")
    assert registry.KINDS["etcd_data_owner"].plan(cluster.node("m1"), cluster, ()).args["restart"] is restarts


def edited(line):
    cluster = with_text(lab(), CONFIG, "", line) if line else lab()
    return with_admission(replace(cluster, asks_next_boot=False), Admission(boot=cluster.node("w1").boot))


@pytest.mark.parametrize("line", ["kubeReserved: {memory: 64Gi}", "address: 192.0.2.1"])
def test_a_kubelet_that_would_reject_its_configuration_is_not_stopped_with_any_consent(line):
    with pytest.raises(registry.Refuse, match="could not start again") as refused:
        gate("kubelet_serving", with_consents(edited(line), ["node.restart_kubelet"]))
    assert refused.value.consent == ""
    assert gate("kubelet_config", edited(line)).consents == ()


@pytest.mark.parametrize(
    "line", ["cpuCFSQuotaPeriod: 5ms", "maxPods: many", "cpuManagerPolicy: fast", "evictionHard: {memory.free: 1Mi}"]
)
def test_a_changed_setting_that_nothing_has_evaluated_needs_the_consent(line):
    assert gate("kubelet_serving", edited("")).consents == ()
    with pytest.raises(registry.Refuse, match="may not start again") as refused:
        gate("kubelet_serving", edited(line))
    assert refused.value.consent == "node.restart_kubelet"
    assert line.partition(":")[0] in refused.value.diff[0]


@pytest.mark.parametrize(
    ("line", "refusal"),
    [
        ("maxPods: 200\ncpuCFSQuotaPeriod: 5ms", ""),
        ("maxPods: 1", "would end shop/second"),
        ("systemReserved: {cpu: 600m}", "would end shop/second"),
        ("kubeReserved: {memory: 64Gi}", "could not start again"),
    ],
)
def test_the_pods_are_tested_against_the_settings_that_a_step_puts_back(line, refusal):
    boot = lab().node("w1").boot
    containers = (Container(role="main", requests={"cpu": "250m"}),)
    pods = [BoundPod(name, f"shop/{name}", phase="Running", containers=containers) for name in ("first", "second")]
    admission = replace(admission_of(*pods, allocatable={"cpu": "1", "pods": "110"}), boot=boot)
    cluster = with_admission(replace(lab(), asks_next_boot=False), admission)
    with pytest.raises(registry.Refuse, match=refusal) if refusal else nullcontext():
        assert gate("kubelet_edits", cluster, kubelet_files={CONFIG: f"{boot.text(CONFIG)}\n{line}\n"}).consents == ()


@pytest.mark.parametrize(("cluster", "hosts"), [(healthy, []), (expiring, ["w1"])])
def test_only_the_nodes_of_such_steps_are_read(cluster, hosts):
    known = Known(None, Scope("plan", {}, {}))
    vars(known).update(observed=cluster(), cluster=cluster())
    (read,) = (read for read in READS if read.field == "admission")
    assert [host for host, __ in read.due(known)] == hosts


def test_the_kubelet_of_a_cordoned_node_is_neither_enabled_nor_started_unasked():
    cluster = stopped(with_node_object(healthy(), is_cordoned=True))
    assert steps(cluster) == {}
    assert questions(cluster) == dict.fromkeys(("service_start", "kubelet_start"), "node.end_maintenance")
    answered = with_consents(cluster, [diagnosed(cluster).refusals[0].bound_consent])
    assert set(steps(answered)) == set(steps(stopped(healthy()))) == {"service_start", "kubelet_start"}


@pytest.mark.parametrize("kind", ["kubelet_credential", "kubelet_config", "runtime_config", "image_copy"])
def test_no_other_step_ends_that_maintenance(kind):
    with pytest.raises(registry.Refuse, match="is cordoned"):
        gate(kind, stopped(with_node_object(healthy(), is_cordoned=True), "enabled"))


def test_the_stopped_runtime_of_a_cordoned_node_is_not_started_unasked():
    cluster = with_unit(with_node_object(healthy(), is_cordoned=True), "containerd", active="inactive")
    cluster = changed(cluster, "w1", "runtime", active="inactive", answers=False, socket_there=False)
    assert questions(cluster)["runtime_start"] == "node.end_maintenance"


def test_a_cordon_alone_is_no_reason_to_ask():
    assert "kubelet_serving" in steps(with_admission(with_node_object(expiring(), is_cordoned=True), FITTING))


def test_without_an_api_a_drained_worker_waits_until_its_cordon_is_known():
    drained = Admission(pods=(LocalPod("1-a", "kube-system/kube-proxy-1"),))
    cluster = with_admission(captured("current", "power-loss"), drained)
    with pytest.raises(registry.Refuse, match="may have drained it") as refused:
        gate("kubelet_start", cluster)
    assert refused.value.later


def test_a_deleted_node_only_registers_unasked_after_a_restore():
    cluster = with_node_object(healthy())
    assert questions(cluster) == {"node_register": "node.register"}
    assert questions(stopped(cluster, "enabled"))["kubelet_start"] == "node.register"
    assert "node_register" in steps(changed(cluster, "m1", "etcd", rewound=int(cluster.now.timestamp()) - 600))
    assert "node_register" not in steps(changed(cluster, "m1", "etcd", rewound=int(cluster.now.timestamp()) - 10**7))
