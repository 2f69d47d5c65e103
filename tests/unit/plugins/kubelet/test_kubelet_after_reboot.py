"""What keeps a kubelet from coming back after a reboot: another host name, flags that its version no longer has."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest
from builders.captured import captured
from builders.diagnosed import diagnose
from builders.pods import without_sandbox

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.kubelet.kubelet_flags_file_plan import adapted
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node, Refusal, Step, facts_of

HOUR = timedelta(hours=1)


def changed(**facts: Any) -> Cluster:
    """A healthy cluster but for these facts of w1's kubelet."""
    subject = captured("current", "healthy")
    nodes = [
        replace(n, kubelet=replace(facts_of(n, KubeletFacts), **facts)) if n.name == "w1" else n for n in subject.nodes
    ]
    return replace(subject, nodes=tuple(nodes))


def decided(subject: Cluster, code: str) -> tuple[tuple[Step, ...], tuple[Refusal, ...]] | None:
    """What is planned for that finding; None: there is none."""
    findings = tuple(f for f in diagnose(subject)[0] if f.code == code)
    assert {f.host for f in findings} <= {"w1"}
    return plan(subject, findings) if findings else None


RENAMED = {"hostname": "dhcp-7", "name_sources": ("client certificate=w1", "hostname=dhcp-7")}


def test_a_changed_host_name_is_restored() -> None:
    subject = changed(**RENAMED).allowing(frozenset({"repair.apply=host_name"}))
    answer = decided(subject, "kubelet.host_name_changed")
    assert answer is not None
    ((step, start), _) = answer
    assert step.args["name"] == "w1"
    assert (start.kind, start.codes) == ("kubelet_start", ("kubelet.host_name_changed",))
    after = registry.KINDS[step.kind].after(subject.node("w1"), step.args)
    assert not decided(replace(subject, nodes=(*subject.masters, after)), "kubelet.host_name_changed")


@pytest.mark.parametrize(
    "facts",
    [
        {"name_sources": ("client certificate=w1", "--hostname-override=w1")},
        {"cloud_provider": "aws"},
        {"hostname": "w1"},
        {
            "hostname": "m1",
            "name_sources": ("client certificate=w1", "hostname=m1"),
        },  # another node's: kubelet.node_name_taken
    ],
)
def test_a_host_name_that_is_no_node_name_is_left(facts: dict[str, Any]) -> None:
    assert decided(changed(**{**RENAMED, **facts}), "kubelet.host_name_changed") is None


_LINE = 'E1220 09:00:00.000000 1 run.go:72] "command failed" err="failed to parse kubelet flag: unknown flag: --{}"'


@pytest.mark.parametrize(
    ("version", "flag", "removed"),
    [
        ("v1.36.3", "pod-infra-container-image", {"pod-infra-container-image", "network-plugin", "container-runtime"}),
        ("v1.28.15", "network-plugin", {"network-plugin", "container-runtime"}),
        ("v1.36.3", "azure-container-registry-config", set()),
    ],
)
def test_flags_without_an_effect_are_removed_and_others_named(version: str, flag: str, removed: set[str]) -> None:
    down = {"running": False, "healthz": "", "active": "activating"}
    subject = changed(version=version, log_tail=(_LINE.format(flag),), **down)
    answer = decided(subject, "kubelet.flag_rejected")
    assert answer is not None
    steps, refusals = answer
    if not removed:
        assert f"--{flag}" in refusals[0].reason
        started = decided(subject, "kubelet.down")
        assert started is not None
        assert "kubelet_flags" in started[1][0].reason
        return
    gone = set(steps[0].args["flags"])
    assert removed <= gone
    assert ("pod-infra-container-image" in gone) is (version == "v1.36.3"), "this kubelet still has it"


def test_a_stopped_kubelet_is_started_although_its_last_words_are_about_a_flag() -> None:
    """The run was killed after it had restored flags that were cut off."""
    subject = changed(log_tail=(_LINE.format("container-runt"),), running=False, healthz="", active="inactive")
    answer = decided(subject, "kubelet.down")
    assert answer is not None
    assert [step.kind for step in answer[0]] == ["kubelet_start"]


def _without_workers(node: Node) -> Node:
    assert node.controllers is not None
    nodes = tuple(n for n in node.controllers.nodes if not n.name.startswith("w"))
    return replace(node, controllers=replace(node.controllers, nodes=nodes))


@pytest.mark.parametrize("host", ["m2", "w1"])
def test_a_node_whose_object_was_deleted_registers_again(host: str) -> None:
    subject = captured("current", "healthy")

    def forgets(node: Node) -> Node:
        seen = node.controllers
        if seen is None or not node.is_master:
            return node
        leases = tuple(x for x in seen.leases if x.name != host)
        return replace(
            node, controllers=replace(seen, nodes=tuple(n for n in seen.nodes if n.name != host), leases=leases)
        )

    subject = replace(subject, nodes=tuple(map(forgets, subject.nodes)), allow=frozenset({"node.register"}))
    findings = tuple(f for f in diagnose(subject)[0] if f.code == "node.object_missing")
    assert [f.host for f in findings] == [host]
    (step,), _ = plan(subject, findings)
    marks = step.args["marks"]
    assert (step.kind, marks.get("mark")) == ("node_register", host if host == "m2" else None)
    if host == "m2":  # without a worker, pods have no other place
        assert marks["taints"] == ["node-role.kubernetes.io/control-plane"]
        alone = replace(subject, nodes=tuple(map(_without_workers, subject.masters)))
        (step,), _ = plan(alone, tuple(f for f in diagnose(alone)[0] if f.code == "node.object_missing"))
        marks = step.args["marks"]
        assert (marks["labels"], marks["taints"]) == (["node-role.kubernetes.io/control-plane"], [])
    predicted = predict(subject, [step])
    assert "node.object_missing" not in {f.code for f in diagnose(predicted)[0]}


def test_a_worker_without_an_api_server_that_is_ready_has_that_as_its_cause() -> None:
    """All of three are up and cannot serve: no kubelet renews its lease."""
    subject = captured("current", "healthy")

    def broken(node: Node) -> Node:
        if node.apiserver is None or node.controllers is None or not node.is_master:
            return node
        leases = tuple(replace(x, renewed=x.renewed - HOUR) if x.renewed else x for x in node.controllers.leases)
        api = replace(node.apiserver, readyz=500, readyz_failed=("informer-sync",))
        return replace(node, apiserver=api, controllers=replace(node.controllers, leases=leases))

    findings = diagnose(replace(subject, nodes=tuple(map(broken, subject.nodes))))[0]
    (worker,) = (f for f in findings if (f.code, f.host) == ("node.not_ready", "w1"))
    assert worker.cause.startswith("apiserver.not_ready@m")


CGROUP = "kubelet is configured to not run on a host using cgroup v1. cgroup v1 support is unsupported"


def test_a_machine_with_cgroup_v1_needs_a_persons_word() -> None:
    """Without it the kubelet is not even started: it would end at once."""
    line = (
        f'E1220 09:00:00.000000 1 run.go:72] "command failed" err="failed to validate kubelet configuration: {CGROUP}"'
    )
    subject = changed(running=False, healthz="", log_tail=(line,), active="activating")
    found = {f.code: f for f in diagnose(subject)[0]}
    assert found["kubelet.down"].cause == "kubelet.cgroup_outdated@w1"
    steps, refusals = plan(subject, tuple(found.values()))
    assert steps == ()
    assert {refusal.consent for refusal in refusals} == {"kubelet.cgroup_outdated"}
    allowed = replace(subject, allow=frozenset(("kubelet.cgroup_outdated",)))
    steps, refusals = plan(allowed, tuple(found.values()))
    assert ([step.kind for step in steps], refusals) == (["kubelet_cgroup", "kubelet_start"], ())


@pytest.mark.parametrize(
    ("facts", "why"),
    [
        ({"config_kind_ok": False}, "no configuration file"),
        ({"standalone": "now"}, "restore its drop-in"),
        ({"load": "masked"}, "is masked"),
    ],
)
def test_no_consent_is_asked_that_would_only_lead_to_another_refusal(facts: dict[str, Any], why: str) -> None:
    line = f'E1220 09:00:00.000000 1 run.go:72] "command failed" err="{CGROUP}"'
    subject = changed(running=False, healthz="", log_tail=(line,), active="activating", **facts)
    (refusal,) = (each for each in plan(subject, diagnose(subject)[0])[1] if each.kind == "kubelet_cgroup")
    assert refusal.consent == ""
    assert why in refusal.reason


_DRIVER = (
    'E1220 09:00:00.000000 1 server.go:294] "Failed to run kubelet" err="failed to run Kubelet: misconfiguration: '
    'kubelet cgroup driver: \\"systemd\\" is different from docker cgroup driver: \\"cgroupfs\\""'
)


@pytest.mark.parametrize("outlive", [False, True])
def test_a_kubelet_that_exits_because_of_dockers_cgroup_driver_gets_that(outlive: bool) -> None:
    """Containers that outlived a change of it would be killed, also those of etcd."""
    subject = changed(running=False, healthz="", log_tail=(_DRIVER,), active="activating")
    nodes = [replace(n, runtime=replace(n.runtime, live_restore=outlive)) if n.runtime else n for n in subject.nodes]
    subject = replace(subject, nodes=tuple(nodes))
    found = {f.code: f for f in diagnose(subject)[0]}
    assert found["kubelet.down"].cause == "kubelet.cgroup_driver@w1"
    steps, refusals = plan(subject, tuple(found.values()))
    assert [step.kind for step in steps] == ([] if outlive else ["kubelet_cgroup", "kubelet_start"])
    assert ("live-restore" in str(refusals)) is outlive
    assert outlive or (steps[0].args["key"], steps[0].args["value"]) == ("cgroupDriver", "cgroupfs")


def test_other_cgroup_drivers_that_differ_are_reported_with_the_setting() -> None:
    words = "expected cgroupsPath to be of format"
    needs = replace(facts_of(changed().node("w1"), KubeletFacts).needs, pods=without_sandbox(words))
    found = {f.code: f for f in diagnose(changed(needs=needs, has_cgroup_v2=True))[0]}
    assert found["kubelet.pods_stuck"].cause == "kubelet.cgroup_driver@w1"
    driver = found["kubelet.cgroup_driver"]
    assert (driver.severity, driver.repair) == ("critical", "runtime_cgroup")
    assert any("cgroupDriver: systemd in /var/lib/kubelet/config.yaml" in line for line in driver.evidence)

    (stray,) = diagnose(changed(stray_pods=("kubepods-pod1.slice",), has_cgroup_v2=True))[0]
    assert (stray.code, stray.severity) == ("runtime.cgroup_driver", "critical")
    assert any("SystemdCgroup = true below [plugins." in line for line in stray.evidence)


_DOWN = {"running": False, "healthz": "", "active": "activating"}


@pytest.mark.parametrize(
    ("state", "facts"),
    [
        ("torn", {**_DOWN, "log_tail": (_LINE.format("node-i"),)}),
        ("torn", {**_DOWN, "log_tail": (_LINE.format("container-runtime"),)}),
        ("torn", {"hostname": "dhcp-7", "name_sources": ("client certificate=w1", "--hostname-override=w")}),
        ("empty", {**_DOWN, "log_tail": (_DRIVER,)}),
        ("empty", RENAMED),
    ],
)
def test_what_follows_from_damaged_flags_is_repaired_by_restoring_them(state: Any, facts: dict[str, Any]) -> None:
    """It is not taken for a flag that the version has lost, another driver of Docker, or a changed host name."""
    file = facts_of(changed().node("w1"), KubeletFacts).flags_env
    assert file is not None
    subject = changed(flags_env=replace(file, state=state), **facts)
    findings = diagnose(subject)[0]
    assert [each.code for each in findings if not each.cause] == ["kubelet.config_missing"]
    steps, refusals = plan(subject, findings)
    assert ([step.kind for step in steps], refusals) == (["kubelet_flags_file", "kubelet_start"], ())
    text = adapted('KUBELET_KUBEADM_ARGS=""', *(steps[0].args[name] for name in ("name", "addresses", "override")))
    assert text == f'KUBELET_KUBEADM_ARGS="{"--hostname-override=w1" if "hostname" in facts else ""}"\n'
