"""The one action behind all repairs of one script: what is sent, and every way in which a step can end."""

from __future__ import annotations

from contextlib import nullcontext
from types import SimpleNamespace
from typing import Any

import pytest
from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.plugins.action import ActionBase

from ansible_collections.kuberevive.cluster.plugins.action import step as subject
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions import step_base
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.step_text import joined
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.codec import to_plain
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

TITLE = "disable swap (/swapfile)"
STEP = Step("swap_off", "host", "m1", TITLE, ("host.swap_on",), {"names": ["/swapfile", "/dev/sdb"], "units": []})


class Run:
    """One call of the action against a node that gives this answer, and what the run keeps of it."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch, answer: str | Exception) -> None:
        self.sent: list[str] = []
        self.steps: list[StepReport] = []
        self.effects: list[Step] = []
        store = SimpleNamespace(
            node=lambda name: None,
            run_id="run1",
            steps=lambda: iter(self.steps),
            add_step=self.steps.append,
            running=nullcontext,
            add_effect=self.effects.append,
        )
        monkeypatch.setattr(RunStore, "of_this_run", lambda: store)
        monkeypatch.setattr(ActionBase, "run", lambda *arguments: {})

        def execute(action: Any, command: str, in_data: bytes) -> dict[str, Any]:
            assert command == "/bin/sh -s"
            self.sent.append(in_data.decode())
            if isinstance(answer, Exception):
                raise answer
            return {"rc": 0, "stdout": answer, "stderr": ""}

        monkeypatch.setattr(subject.ActionModule, "_low_level_execute_command", execute)

    def apply(self, name: str = "step", check: bool = False, **changed: Any) -> dict[str, Any]:
        """As a task of that name does."""
        action = subject.ActionModule.__new__(subject.ActionModule)
        action._task = SimpleNamespace(
            diff=False,
            action=f"kuberevive.cluster.{name}",
            args={"step": {**to_plain(STEP), "alone": True, **changed}},
            check_mode=check,
        )
        action._connection = None
        result: dict[str, Any] = action.run(task_vars={"inventory_hostname": "m1"})
        return result


@pytest.mark.parametrize(
    ("answer", "state", "result"),
    [
        (
            "@backup /b\n@changed\n@did switched swap off: /swapfile\n@done\n",
            "done",
            {"changed": True, "msg": "switched swap off: /swapfile", "backup": "/b"},
        ),
        ("@done\n", "done", {"changed": False, "msg": f"{TITLE}: no change was needed"}),
        (
            "@refused memory 3 GiB would not fit\n",
            "refused",
            {"failed": True, "refused": "memory", "msg": f"{TITLE}: refused: 3 GiB would not fit"},
        ),
        (
            "@changed\n@did half of it\n@failed swapoff: Cannot allocate memory\n@rc 1\n",
            "failed",
            {"failed": True, "changed": True, "msg": f"{TITLE}: swapoff: Cannot allocate memory"},
        ),
        (
            "@changed\n@did half of it\n@late did not end within 1800 s: swapoff\n@rc 143\n",
            "failed",
            {"failed": True, "changed": True, "msg": f"{TITLE}: did not end within 1800 s: swapoff"},
        ),
        (
            AnsibleConnectionFailure("Connection timed out"),
            "failed",
            {
                "failed": True,
                "lost_contact": True,
                "msg": f"{TITLE}: the connection to m1 was lost: Connection timed out",
            },
        ),
        (
            AnsibleError("Missing sudo password"),
            "failed",
            {"failed": True, "msg": f"{TITLE}: Missing sudo password"},
        ),
    ],
    ids=["done", "changed nothing", "refused", "failed", "late", "lost contact", "no sudo"],
)
def test_how_a_step_ends(
    monkeypatch: pytest.MonkeyPatch, answer: str | Exception, state: str, result: dict[str, Any]
) -> None:
    run = Run(monkeypatch, answer)
    ended = run.apply()
    assert {key: ended.get(key) for key in result} == result
    assert "unreachable" not in ended  # no rescue would see that
    (report,) = run.steps
    assert ended["kuberevive"] == to_plain(report)
    assert (report.kind, report.host, report.state) == ("swap_off", "m1", state)
    assert (report.codes, report.msg) == (("host.swap_on",), result["msg"])
    assert run.effects == []


@pytest.mark.parametrize(("answer", "is_recorded"), [("@changed\n@done\n", True), ("@done\n", False)])
def test_a_change_that_cannot_be_undone_is_in_the_journal(
    monkeypatch: pytest.MonkeyPatch, answer: str, is_recorded: bool
) -> None:
    """Its script writes no file, so rollback.yml said that the run had changed nothing."""
    run = Run(monkeypatch, answer)
    run.apply(kind="auth_config_reset")
    assert [joined("journal.sh", []) in text for text in run.sent[1:]] == [True] * is_recorded


def test_check_mode_touches_no_node_and_keeps_the_effect(monkeypatch: pytest.MonkeyPatch) -> None:
    run = Run(monkeypatch, "@done\n")
    ended = run.apply(check=True)
    assert (ended["changed"], ended["msg"]) == (True, f"would {TITLE}")
    assert run.sent == []
    assert run.effects == [STEP]
    assert [step.state for step in run.steps] == ["would"]


@pytest.mark.parametrize("name", ["step", "swap_off"])
def test_what_is_sent_is_the_kinds_own(monkeypatch: pytest.MonkeyPatch, name: str) -> None:
    run = Run(monkeypatch, "@done\n")
    run.apply(name)
    (text,) = run.sent
    head = text.splitlines()
    for line in ("KR_RUN=run1", "KR_STEP=swap_off@m1", "KR_LIMIT=1800", "KR_ARG_NAMES='/swapfile"):
        assert line in head
    assert joined(registry.KINDS["swap_off"].scripts, []) in text


@pytest.mark.parametrize(
    ("name", "kind"),
    [("step", "nothing"), ("step", ""), ("disk_space", "swap_off")],
    ids=["unknown", "none", "another's name"],
)
def test_what_it_does_not_take(monkeypatch: pytest.MonkeyPatch, name: str, kind: str) -> None:
    run = Run(monkeypatch, "@done\n")
    with pytest.raises(AnsibleError, match=f"{name} does not apply steps of kind '{kind}'"):
        run.apply(name, kind=kind)
    assert (run.sent, run.steps) == ([], [])


def test_a_step_that_judge_did_not_plan_is_not_taken(monkeypatch: pytest.MonkeyPatch) -> None:
    run = Run(monkeypatch, "@done\n")
    action = subject.ActionModule.__new__(subject.ActionModule)
    action._task = SimpleNamespace(action="swap_off", args={"step": {"kind": "swap_off"}}, check_mode=False)
    with pytest.raises(AnsibleError, match="swap_off: this is not a step that judge returned"):
        action.run(task_vars={"inventory_hostname": "m1"})
    assert run.sent == []


@pytest.mark.parametrize(
    ("kind", "args", "alone"),
    [
        ("swap_off", {}, False),
        ("component_restart", {}, True),
        ("kubelet_start", {"dead_etcd": ""}, False),
        ("kubelet_start", {"dead_etcd": "2379"}, True),  # it ends an API server
        ("certs_renew", {"working": True}, True),
        ("certs_renew", {"working": ""}, False),
        ("encryption_config_sync", {}, True),
    ],
)
def test_what_is_taken_on_one_node_at_a_time(kind: str, args: dict[str, Any], alone: bool) -> None:
    assert registry.KINDS[kind].is_alone(args) is alone


def test_the_node_is_named_whose_connection_was_lost(monkeypatch: pytest.MonkeyPatch) -> None:
    run = Run(monkeypatch, AnsibleConnectionFailure("Connection refused"))
    monkeypatch.setattr(step_base, "reach", lambda action, *more: action)
    monkeypatch.setattr(subject.ActionModule, "leave", lambda work: None)
    monkeypatch.setattr(subject.ActionModule, "apply", lambda work, step: work.pipe("journal.sh", {}, at="m2"))
    assert run.apply()["msg"] == f"{TITLE}: the connection to m2 was lost: Connection refused"
