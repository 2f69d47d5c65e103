"""A step's result is read from what its sh said on the node."""

from __future__ import annotations

import time
from collections.abc import Callable
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase
from builders.work import planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions import inspection, step_base
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.step_base import StepBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport, StepResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.codec import to_plain
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node


def outcome(stdout: str, rc: int = 0) -> StepResult:
    step = StepBase.__new__(StepBase)  # needs no connection
    return step.outcome(Answer(rc, stdout, ""), "repair it")


def test_done_is_done() -> None:
    assert outcome("@changed\n@did wrote a\n@done\n") == StepResult(changed=True, lines=("wrote a",))


@pytest.mark.parametrize(
    ("stdout", "rc", "why"),
    [
        ("@failed no space\n@done\n", 0, "repair it: no space"),  # a failure in a pipeline ends only its own shell
        ("@did half\n", 0, "repair it: half"),
        ("@done\n", 1, "repair it: exit code 1"),
        ("@done\n@rc 7\n@end\n", 0, "repair it: exit code 7"),
        ("@late did not end within 9 s: mv\n@failed no\n@rc 143\n@end\n", 0, "repair it: did not end within 9 s: mv"),
        ("@refused no room\n@late did not end within 9 s: mv\n", 0, "repair it: did not end within 9 s: mv"),
    ],
)
def test_anything_else_is_failed(stdout: str, rc: int, why: str) -> None:
    assert outcome(stdout, rc).failed == why


def test_refused_is_refused() -> None:
    with pytest.raises(StepRefused, match="run again"):
        outcome("@refused changed run again\n", 3)


def test_the_report_of_a_refused_step_has_the_consent_that_its_script_names(monkeypatch: pytest.MonkeyPatch) -> None:
    store = SimpleNamespace(steps=lambda: iter(()), add_step=lambda report: None, running=nullcontext)
    monkeypatch.setattr(RunStore, "of_this_run", lambda: store)
    monkeypatch.setattr(StepBase, "apply", lambda *_: iter([outcome("@value consent a.b\n@refused loss no\n", 3)]))
    step = StepBase.__new__(StepBase)
    step._task = SimpleNamespace(check_mode=False)
    report = step.do(planned("runtime_database", {}, "m2"), {})["kuberevive"]
    assert (report["state"], report["consent"]) == ("refused", "a.b")


class Frozen(StepBase):
    """A step whose connection never answers."""

    _connection = None
    KIND = "frozen"
    LIMIT = 1

    def _low_level_execute_command(self, *_: Any, **__: Any) -> dict[str, Any]:
        time.sleep(20)
        return {}


@pytest.mark.needs("ssh")
def test_a_connection_that_never_answers_is_given_up(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(step_base, "_GRACE", 0)
    monkeypatch.setattr(step_base, "_MARGIN", 0)
    step = Frozen.__new__(Frozen)
    step.store = SimpleNamespace(run_id="run1", node=lambda name: None)  # type: ignore[assignment]  # a test double
    step.host = "m1"
    began = time.monotonic()
    with pytest.raises(AnsibleConnectionFailure, match="no answer within 1 s"):
        step.pipe("swap_off.sh", {})
    assert time.monotonic() - began < 5


def looking(monkeypatch: pytest.MonkeyPatch, folder: Path, execute: Callable[..., Any]) -> Any:
    """An action whose connection does that, and a run that keeps its facts there."""
    store = RunStore(folder)
    monkeypatch.setattr(RunStore, "of_this_run", lambda: store)
    task = SimpleNamespace(check_mode=False)
    return SimpleNamespace(_task=task, _templar=None, _connection=None, _low_level_execute_command=execute)


@pytest.mark.needs("ssh")
def test_a_node_that_froze_while_it_was_looked_at_is_one_that_cannot_be_reached(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    """Without this checkout's ansible.cfg SSH waits for hours."""
    monkeypatch.setattr(inspection, "_PATIENCE", 1)
    action = looking(monkeypatch, tmp_path, lambda *_, **__: time.sleep(20))
    began = time.monotonic()
    node, _ = inspection.inspect_hosts(
        action, ["m1"], {"inventory_hostname": "m1", "groups": {"masters": ["m1"]}}, ("host",)
    )
    assert (node.reachable, node.why) == (False, "no answer within 1 s")
    assert time.monotonic() - began < 5


def test_whom_the_limit_leaves_out_is_known_in_later_plays_as_well(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setattr(
        inspection, "_ask", lambda action, host, *_: (Node(host, ("masters",), sections={"host": "ok"}), 0)
    )
    action = looking(monkeypatch, tmp_path, lambda *_, **__: {})
    for hosts, asked in ((["m1", "m3"], "m1"), (["m1", "m3"], "m2"), (["m3"], "m1"), (["m3"], "m3")):
        inspection.inspect_hosts(action, [asked], {"inventory_hostname": hosts[0], "ansible_play_hosts_all": hosts})
    store = RunStore(tmp_path)
    assert {name: (store.node(name) or Node("", ())).outside for name in ("m1", "m2", "m3")} == {
        "m1": False,
        "m2": True,
        "m3": False,
    }


@pytest.mark.parametrize(
    ("args", "why"),
    [
        ({"unheld": "m2 m3"}, "the lost etcd member of m2 m3 must be kept from starting first"),
        ({"working": "yes"}, "the same step failed on m1, so the working components of this node are not changed"),
        ({"working": "", "unheld": ""}, ""),
    ],
    ids=["etcd would start with it", "it lives", "it is dead"],
)
def test_what_other_nodes_steps_speak_against_is_not_begun(
    monkeypatch: pytest.MonkeyPatch, args: dict[str, str], why: str
) -> None:
    """An API server that does not come back was followed by the next one, and the next."""
    before = [StepReport("component_restart", "m1", "restart it", (), "failed")]
    store = SimpleNamespace(steps=lambda: iter(before), add_step=lambda report: None, running=nullcontext)
    monkeypatch.setattr(RunStore, "of_this_run", lambda: store)
    monkeypatch.setattr(ActionBase, "run", lambda *arguments: {})
    monkeypatch.setattr(StepBase, "KIND", "component_restart")
    monkeypatch.setattr(StepBase, "apply", lambda *arguments: iter([StepResult(changed=True, lines=("ended it",))]))
    step = StepBase.__new__(StepBase)
    reported = to_plain(planned("component_restart", dict(args), "m2"))
    step._task = SimpleNamespace(args={"step": reported}, check_mode=False)
    step._connection = None
    result = step.run()
    assert (result.get("refused", ""), why in result["msg"]) == (
        {"unheld": "etcd_not_held", "working": "stopped"}[next(iter(args))] if why else "",
        True,
    )
