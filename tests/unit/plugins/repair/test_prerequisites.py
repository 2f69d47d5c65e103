"""Consent is only asked for a repair that can then run, and a step that needs another one is skipped without it."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest
from ansible.errors import AnsibleConnectionFailure
from builders.captured import captured, changed
from builders.sh_files import sh_text

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.precheck import obstacles, with_obstacles
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.starting import is_restarted_in_vain
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.ending import Ending, Run
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import Planned, Refuse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report import cannot_settle
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Diagnosis, Finding, Refusal

registry.load()
HEALTHY = captured("current", "healthy")
FIRST, SECOND = "etcd.quota_raise", "rbac.join_access"


@pytest.mark.parametrize(
    ("then", "reason", "consent"),
    [
        (None, "first", FIRST),
        (Refuse("reboot it"), "reboot it", ""),
        (Refuse("not yet", later=True), "first", FIRST),
        (Refuse("second", SECOND), "first; second", f"{FIRST} {SECOND}"),
    ],
)
def test_a_refusal_is_what_the_operator_would_meet_after_saying_yes(
    then: Refuse | None, reason: str, consent: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    def decide(node: Any, cluster: Cluster, findings: Any) -> Planned:
        if FIRST not in cluster.allow:
            raise Refuse("first", FIRST)
        if then is not None and then.consent not in cluster.allow:
            raise then
        return Planned("do it")

    monkeypatch.setitem(registry.KINDS, "swap_off", replace(registry.KINDS["swap_off"], plan=decide))
    steps, refusals = plan(HEALTHY, (Finding("host.swap_on", "w1", "critical", "swap", repair="swap_off"),))
    assert (steps, [(each.reason, each.consent) for each in refusals]) == ((), [(reason, consent)])


def blocked() -> Diagnosis:
    found = (Finding("network.blocked", "m2", "critical", "x", repair="firewall_allow", consent="network.open_ports"),)
    return Diagnosis(found, *plan(HEALTHY, found), ())


@pytest.mark.parametrize(
    ("said", "consent"),
    [("@refused no_firewall look elsewhere", ""), ("@done", "network.open_ports"), (None, "network.open_ports")],
)
def test_no_consent_is_asked_for_what_the_node_would_refuse(said: str | None, consent: str) -> None:
    asked = []

    def pipe(script: str, args: dict[str, Any], limit: int, at: str) -> Answer:
        asked.append((script, args["precheck"], "6443" in args["first"][0], at))
        if said is None:
            raise AnsibleConnectionFailure("lost")
        return Answer(0, said, "")

    diagnosis = blocked()
    following = Refusal("kubelet_start", "m2", ("kubelet.down",), "the ports first", "network.open_ports")
    diagnosis = replace(diagnosis, refusals=(*diagnosis.refusals, following))
    told = with_obstacles(diagnosis, obstacles(SimpleNamespace(pipe=pipe), diagnosis, HEALTHY))
    assert asked == [("firewall_allow.sh", True, True, "m2")]
    assert [each.consent for each in told.refusals] == [consent, consent]
    assert (told.refusals[0].reason == "look elsewhere") is (not consent)


def test_every_precheck_ends_before_its_repair_begins() -> None:
    """Without that line, a diagnosis would make the repair."""
    scripts = [kind.precheck.split()[-1] for kind in registry.KINDS.values() if kind.precheck]
    assert {"runtime_database.sh", "firewall_allow.sh"} <= set(scripts)
    assert [name for name in scripts if "kr_no_obstacle" not in sh_text(name).splitlines()] == []


def stopped(**more: Any) -> Cluster:
    """Neither the runtime nor the kubelet of w1 runs."""
    cluster = changed(HEALTHY, "w1", "runtime", active="failed", answers=None)
    return replace(changed(cluster, "w1", "kubelet", running=False, healthz="", active="inactive"), **more)


def test_the_kubelet_is_started_after_its_runtime() -> None:
    assert [step.kind for step in diagnosed(stopped()).steps] == ["runtime_start", "kubelet_start"]


@pytest.mark.parametrize(("state", "how"), [("failed", "has failed"), ("refused", "is refused")])
def test_it_is_not_started_if_the_runtime_was_not(state: str, how: str) -> None:
    diagnosis = diagnosed(stopped(attempts={("runtime_start", "w1"): state}))
    assert "kubelet_start" not in [step.kind for step in diagnosis.steps]
    assert [(each.reason, each.consent) for each in diagnosis.refusals] == [
        (f'"start the kubelet" is skipped: runtime.down must be repaired first, and runtime_start {how}', "")
    ]


def test_nor_if_the_plan_refuses_to_start_the_runtime() -> None:
    cluster = changed(captured("legacy", "healthy"), "w1", "runtime", answers=False, live_restore=False)
    diagnosis = diagnosed(changed(cluster, "w1", "kubelet", running=False, healthz="", active="inactive"))
    assert (diagnosis.steps, [each.kind for each in diagnosis.refusals]) == ((), ["runtime_start", "kubelet_start"])


def looping(result: str = "exit-code", **more: Any) -> Cluster:
    """systemd starts containerd on w1 again and again, with a flag that it does not have."""
    now = int(HEALTHY.node("w1").host.node_time)
    ending = Ending((Run(("flag provided but not defined: -nonsense",), now - 2, now - 2, 1),))
    cluster = changed(stopped(**more), "w1", "runtime", active="activating", ending=ending)
    state = {"active": "activating", "result": result, "restarts": 5}
    units = (replace(u, **state) if u.name == "containerd" else u for u in HEALTHY.node("w1").host.units)
    return changed(cluster, "w1", "host", units=tuple(units))


def test_a_runtime_that_systemd_starts_in_vain_is_not_started_and_nothing_is_awaited() -> None:
    diagnosis = diagnosed(looping())
    assert (diagnosis.steps, [each.kind for each in diagnosis.refusals]) == ((), ["runtime_start", "kubelet_start"])
    assert "nonsense" in diagnosis.refusals[0].reason
    assert cannot_settle(diagnosis)


@pytest.mark.parametrize(("running", "is_looping"), [(False, True), (True, False)])
def test_a_kubelet_that_is_seen_at_the_moment_of_a_restart_is_in_the_loop(running, is_looping):
    units = (replace(u, restarts=5) if u.name == "kubelet" else u for u in HEALTHY.node("w1").host.units)
    cluster = changed(changed(HEALTHY, "w1", "host", units=tuple(units)), "w1", "kubelet", running=running)
    assert is_restarted_in_vain(cluster.node("w1"), "kubelet") is is_looping


@pytest.mark.parametrize("cluster", [looping("success"), looping(attempts={("disk_space", "w1"): "done"})])
def test_it_is_started_if_it_is_coming_up_or_its_node_was_changed(cluster: Cluster) -> None:
    assert [step.kind for step in diagnosed(cluster).steps] == ["runtime_start", "kubelet_start"]
