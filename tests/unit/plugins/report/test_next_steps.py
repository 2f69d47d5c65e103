"""Every run that ends with exit code 2 says what to do next."""

from __future__ import annotations

import re
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.pods import with_pods, without_sandbox
from builders.situations import refusing
from builders.without import without

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose import engine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.run_lock import Holder
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.next_steps import next_steps
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import rerun
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Diagnosis, Finding, Outcome, Refusal, Step

registry.load()
CODES = sorted({*engine.layers_of(), "host.unreachable", "host.distribution"})
CLUSTER = captured("current", "healthy")
AGAIN = " ".join(rerun.DEFAULT)


def next_step(diagnosis: Diagnosis, show: str = "end", **more: object) -> tuple[str, str]:
    """The sentence and the command with which the first lines of the report end."""
    first = as_text(diagnosis, CLUSTER, show=show, columns=999, **more).strip().partition("\n\n")[0]
    *__, text, command = first.splitlines()
    assert text.startswith("Next step: ")
    return text.removeprefix("Next step: "), command.strip()


@pytest.mark.parametrize("show", ["diagnosis", "end"])
def test_every_finding_without_a_repair_ends_with_an_instruction_and_a_command(show: str) -> None:
    for code in set(CODES) - {"cold.repair_not_lasting"}:  # its next step is check-reboot: see test_lasting.py
        text, command = next_step(Diagnosis((Finding(code, "m2", "critical", "it is wrong"),), (), (), ()), show)
        assert re.fullmatch(r"Solve problem 1 by hand: \w+ .+\. Then run Kuberevive again\. Begin on m2 with:", text)
        assert "above" not in text, "the step stands at the top"
        assert re.match(r"[a-z][a-z0-9]+\b", command), code
        assert command != AGAIN


@pytest.mark.slow
def test_every_finding_whose_repair_does_not_run_ends_with_the_way_on() -> None:
    for kind, code in ((k.kind, case.code) for k in registry.KINDS.values() for case in k.cases):
        found = (Finding(code, "m2", "critical", "it is wrong", repair=kind),)
        asking = Refusal(kind, "m2", (code,), "it loses data", "etcd.quota_raise")
        assert next_step(Diagnosis(found, (), (asking,), ()))[1] == f"{AGAIN} -e kuberevive_allow=etcd.quota_raise"
        refused = replace(asking, reason="install curl", consent="")
        assert '"Refused repairs" says why' in next_step(Diagnosis(found, (), (refused,), ()))[0]
        step = Step(kind, registry.KINDS[kind].phase, "m2", "mend it", (code,))
        failed = StepReport(kind, "m2", "mend it", (code,), "failed", msg="mend it: no room")
        assert '"Repairs in this run" says why' in next_step(Diagnosis(found, (step,), (), ()), done=[failed])[0]
        assert next_step(Diagnosis(found, (step,), (), ())) == ("Run the planned repairs:", AGAIN)


def test_every_vital_check_without_a_result_ends_with_what_would_give_one() -> None:
    vital = [each for each in engine.CHECKS if each.vital]
    assert len(vital) > 8
    for check in vital:
        unknown = Outcome(check.code, "m2", "could_not_tell", "no answer in 9 s", check.vital)
        text, command = next_step(Diagnosis((), (), (), (unknown,)))
        assert 'has no result on m2: see * under "Could not tell"' in text
        assert command == AGAIN


UNKNOWN_KEY = "Failed to connect to the host via ssh: Host key verification failed."


@pytest.mark.parametrize(
    ("why", "words", "command"),
    [
        (UNKNOWN_KEY, "host key of w1 is not known", "kuberevive diagnose -i h --accept-host-keys"),
        (f"REMOTE HOST IDENTIFICATION HAS CHANGED! {UNKNOWN_KEY}", "has changed", "kuberevive diagnose -i h"),
        ("ops@w1: Permission denied (publickey).", "refuses the login", "kuberevive diagnose -i h"),
        ("Missing sudo password", "no root rights", "kuberevive diagnose -i h"),
        ("ssh: connect to host w1 port 22: No route to host", "from its console", "systemctl status sshd"),
    ],
)
def test_only_a_node_that_does_not_answer_needs_its_console(why: str, words: str, command: str) -> None:
    found = Finding("host.unreachable", "w1", "critical", "w1 is unreachable", evidence=(why,))
    (step,) = next_steps(Diagnosis((found,), (), (), ()), CLUSTER, again=("kuberevive recover", "-i h"))
    assert words in step.text
    assert " ".join(step.command) == command


def test_a_playbook_is_not_given_an_option_of_the_command() -> None:
    found = Finding("host.unreachable", "w1", "critical", "w1 is unreachable", evidence=(UNKNOWN_KEY,))
    text, command = next_step(Diagnosis((found,), (), (), ()))
    assert "add the key to known_hosts" in text
    assert command == "ansible-playbook -i inventory/my.yml playbooks/diagnose.yml"


def test_a_missing_tool_is_to_be_installed() -> None:
    cluster = without("curl", "current", "healthy")
    assert next_steps(diagnosed(cluster), cluster)[0].text.startswith("Install curl on m1")


def test_a_consent_comes_before_what_is_left_for_the_hands() -> None:
    first, *others = next_steps(diagnosed(refusing()), refusing())
    assert first.command[-1].startswith("-e kuberevive_allow=")
    assert any(each.text.startswith("Solve problem 1 by hand") for each in others)


def test_nothing_is_to_be_done_by_hand_while_another_run_repairs() -> None:
    other = Holder("20261220T031500Z-0a1b2c3d", "ops", "jump/1", "7:8", 300)
    cluster = replace(captured("current", "power-loss"), locked_by=other)
    (step,) = next_steps(diagnosed(cluster), cluster)
    assert step.text.startswith("Change nothing")
    assert f"kuberevive_break_lock={other.run}" in step.text
    assert step.command == tuple(rerun.DEFAULT)


def test_only_a_cluster_that_is_starting_is_told_to_wait() -> None:
    diagnosis = Diagnosis((Finding("node.not_ready", "w1", "critical", "no lease", settling=True),), (), (), ())
    booted = changed(CLUSTER, "w1", "kubelet", active_for=20)
    assert next_steps(diagnosis, booted)[0].text.startswith("The cluster is still starting")


def test_waiting_is_no_advice_if_the_remedy_is_known() -> None:
    booted = with_pods(without_sandbox('exec: "runc": executable file not found'), active_for=90)
    assert "by hand: install that program on this node" in next_steps(diagnosed(booted), booted)[0].text


def test_the_consent_for_a_consequence_is_the_last_resort() -> None:
    lost = Finding("etcd.member_data_lost", "m2", "critical", "empty", repair="etcd_member_replace")
    quorum = Finding("etcd.quorum_lost", "m1", "critical", "1 of 3", cause=lost.id, repair="etcd_quorum_restore")
    refusals = (
        Refusal(lost.repair, "m2", (lost.code,), "no quorum"),
        Refusal(quorum.repair, "m1", (quorum.code,), "it loses data", "etcd.quorum_restore=m1"),
    )
    first, last = next_steps(Diagnosis((lost, quorum), (), refusals, ()), CLUSTER)
    assert first.text.startswith('Solve problem 1 by hand: "Refused repairs" says why')
    assert last.text.startswith("If you cannot solve problem 1, there is a last resort. The repair of etcd.quorum_lost")
    assert last.command[-1] == "-e kuberevive_allow=etcd.quorum_restore=m1"
    assert last.text in as_text(Diagnosis((lost, quorum), (), refusals, ()), CLUSTER, show="end", columns=999)


def test_a_repair_outside_the_limit_is_to_be_run_without_it() -> None:
    found = Finding("host.swap_on", "w1", "critical", "swap", repair="swap_off")
    diagnosis = Diagnosis((found,), (Step("swap_off", "host", "w1", "disable swap", (found.code,)),), (), ())
    assert next_step(diagnosis, inside=["m1"], again=(*rerun.DEFAULT, "-l m1"))[1] == AGAIN


def test_what_a_failed_step_has_kept_from_running_is_named() -> None:
    found = (Finding("host.swap_on", "w1", "critical", "swap", repair="swap_off"),)
    step = Step("swap_off", "host", "w1", "disable swap", ("host.swap_on",))
    failed = StepReport("disk_space", "w1", "free space", ("host.disk_full",), "failed", msg="lost")
    diagnosis = Diagnosis(found, (step,), (), ())
    text = as_text(diagnosis, CLUSTER, show="end", done=[failed])
    assert "Skipped, because another repair of their node did not succeed:\n - w1: disable swap" in text
    assert next_step(diagnosis, done=[failed])[1] == AGAIN


def test_a_healthy_cluster_has_no_next_step() -> None:
    assert "Next step" not in as_text(diagnosed(CLUSTER), CLUSTER, show="end")
