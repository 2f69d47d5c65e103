"""A step needs a consent unless its kind says why it is free. What is the site's own is never changed unasked."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import Swap, Unit
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import Planned, StepKind, Undoing
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import preflight
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed, with_consents
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding

registry.load()
HEALTHY = captured("current", "healthy")


def planned(monkeypatch, result, allow=(), host="w1", **declared):
    """Plan a new kind of repair whose author has declared only this."""
    kind = StepKind("new", "host", 0, lambda *about: result, undo=Undoing("needless"), **declared)
    monkeypatch.setitem(registry.KINDS, "new", kind)
    return plan(with_consents(HEALTHY, allow), (Finding("host.new", host, "critical", "", repair="new"),))


def test_a_repair_whose_author_has_not_thought_of_a_consent_needs_one(monkeypatch):
    steps, (refusal,) = planned(monkeypatch, Planned("edit /etc/site.conf"))
    assert (steps, refusal.consent) == ((), "repair.apply=new")
    assert refusal.reason == "edit /etc/site.conf: this needs consent"
    (step,), refusals = planned(monkeypatch, Planned("edit /etc/site.conf"), [refusal.consent])
    assert (step.consent, refusals) == ("repair.apply=new", ())


def test_the_consent_for_another_repair_does_not_count(monkeypatch):
    assert planned(monkeypatch, Planned("edit /etc/site.conf"), ["repair.apply=swap_off"])[0] == ()


def test_a_yes_covers_only_the_shown_change_on_its_host(monkeypatch):
    yes = [planned(monkeypatch, Planned("edit /etc/site.conf"))[1][0].bound_consent]
    assert planned(monkeypatch, Planned("edit /etc/site.conf"), yes)[0]
    assert not planned(monkeypatch, Planned("edit /etc/other.conf"), yes)[0]
    assert not planned(monkeypatch, Planned("edit /etc/site.conf"), yes, host="m1")[0]


def test_a_repair_with_a_reason_is_free(monkeypatch):
    (step,), refusals = planned(monkeypatch, Planned("start the kubelet"), free="starts the kubelet")
    assert (step.consent, refusals) == ("", ())


@pytest.mark.parametrize("given", [(), ("config.revert",), ("network.replace_pods",)])
def test_a_plan_cannot_claim_a_consent_that_was_not_given(monkeypatch, given):
    claiming = Planned("edit", consent="config.revert network.replace_pods")
    assert planned(monkeypatch, claiming, given, free="a reason")[0] == ()


@pytest.mark.parametrize(
    ("name", "said"),
    [
        ("repair.apply=hosts_entry", ""),
        ("repair.apply=hosts-entry", "did you mean repair.apply=hosts_entry?"),
        ("repair.apply=", "names no repair"),
        ("repair.apply", "names no repair"),
    ],
)
def test_the_name_of_the_repair_is_checked(name, said):
    errors = preflight._consents([name], {"masters": ["m1"]})
    assert [said in error for error in errors] == ([True] if said else [])


@pytest.mark.parametrize("kind", ["hosts_entry", "host_name", "ip_forward", "bridge_netfilter", "clock_set"])
def test_a_repair_of_the_site_has_no_reason_to_be_free(kind):
    assert not registry.KINDS[kind].free


@pytest.mark.parametrize("profile", ["current", "legacy"])
def test_the_power_loss_incident_needs_no_consent(profile):
    diagnosis = diagnosed(captured(profile, "power-loss"))
    assert "swap_off" in {step.kind for step in diagnosis.steps}
    assert [each for each in (*diagnosis.steps, *diagnosis.refusals) if each.consent] == []


def swapping(**facts):
    active = {"active_swaps": (Swap("/swap.img", "file", 2**30, 0),), "swaps": ("/swap.img",)}
    stopped = changed(HEALTHY, "w1", "kubelet", running=False, healthz="")
    return changed(stopped, "w1", "host", fail_swap_on=True, **active, **facts)


def swap_step(cluster):
    return next(step for step in diagnosed(cluster).steps if step.kind == "swap_off")


@pytest.mark.parametrize(
    ("facts", "shown"),
    [
        ({"fstab_swaps": ("/swap.img",)}, "comment out /swap.img in /etc/fstab"),
        ({"swap_units": ("dev-zram0.swap",)}, "mask dev-zram0.swap"),
    ],
)
def test_swap_goes_off_unasked_and_stays_off_only_with_consent(facts, shown):
    cluster = swapping(**facts)
    step = swap_step(cluster)
    assert (step.consent, step.args["lasting"]) == ("", False)
    left = diagnosed(predict(cluster, [step]))
    (refusal,) = (each for each in left.refusals if each.kind == "swap_off")
    assert (refusal.consent, shown in refusal.reason) == ("repair.apply=swap_off", True)
    assert [finding.severity for finding in left.findings if finding.code == "host.swap_on"] == ["warning"]
    allowed = with_consents(cluster, [refusal.consent])
    assert "host.swap_on" not in {f.code for f in diagnosed(predict(allowed, [swap_step(allowed)])).findings}


def test_without_that_consent_the_script_touches_no_unit(shell, tmp_path):
    machine = Machine(tmp_path, shell)
    machine.program("systemctl", f"case $1 in mask | stop | daemon-reload) echo $* >>{tmp_path}/called ;; esac")
    answer = machine.run("swap_off.sh", names="", lasting="", units="dev-zram0.swap")
    assert (answer.done, answer.changed) == (True, False)
    assert not (tmp_path / "called").exists()


def with_failed_time_service(kubelet):
    units = [
        replace(unit, enabled=kubelet) if unit.name == "kubelet" else unit for unit in HEALTHY.node("w1").host.units
    ]
    others = [unit for unit in units if unit.name in ("kubelet", "containerd")]
    return changed(HEALTHY, "w1", "host", units=(*others, Unit("chronyd", "loaded", "failed", "enabled")))


def test_a_service_of_the_site_is_only_started_with_consent():
    cluster = with_failed_time_service(kubelet="enabled")
    diagnosis = diagnosed(cluster)
    assert (diagnosis.steps, [each.consent for each in diagnosis.refusals]) == ((), ["repair.apply=service_start"])
    (step,) = diagnosed(with_consents(cluster, [diagnosis.refusals[0].bound_consent])).steps
    assert step.args["attempt"] == ["chronyd"]


def test_the_kubelet_does_not_wait_for_that_consent():
    (step,) = diagnosed(with_failed_time_service(kubelet="disabled")).steps
    assert (step.args["enable"], step.args["attempt"], step.consent) == (["kubelet"], [], "")


@pytest.mark.parametrize(
    ("cluster", "kind", "shown"),
    [
        (swapping(fstab_swaps=("/swap.img",)), "swap_off", "comment out /swap.img in /etc/fstab"),
        (swapping(swap_units=("dev-zram0.swap",)), "swap_off", "mask dev-zram0.swap"),
        (with_failed_time_service(kubelet="disabled"), "service_start", "start chronyd"),
    ],
)
def test_a_yes_to_the_rest_of_a_repair_is_in_the_next_plan(cluster, kind, shown):
    """A preview asks for the rest after it has predicted the part that needs no consent."""
    (part,) = (step for step in diagnosed(cluster).steps if step.kind == kind)
    (asked,) = (each for each in diagnosed(predict(cluster, [part])).refusals if each.kind == kind)
    (whole,) = (step for step in diagnosed(with_consents(cluster, [asked.bound_consent])).steps if step.kind == kind)
    assert (shown in part.title, shown in whole.title) == (False, True)
    assert (whole.consent, whole.bound_consent) == (asked.consent, asked.bound_consent)


def test_a_yes_to_another_line_of_fstab_leaves_the_part_that_needs_no_consent():
    cluster = swapping(fstab_swaps=("/swap.img",))
    (asked,) = (each for each in diagnosed(predict(cluster, [swap_step(cluster)])).refusals if each.kind == "swap_off")
    step = swap_step(with_consents(swapping(fstab_swaps=("/swap.img", "/dev/sda2")), [asked.bound_consent]))
    assert (step.title, step.args["lasting"]) == ("disable swap (/swap.img) until the next boot", False)
