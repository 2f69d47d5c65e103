"""What a layer's rescue keeps for the report: each failure once, by its own name."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest
from ansible.plugins.action import ActionBase

from ansible_collections.kuberevive.cluster.plugins.action.step_failed import ActionModule
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore

REPORTED = {"failed": True, "msg": "not ready within 120 s", "kuberevive": {"kind": "encryption_config_sync"}}


@pytest.mark.parametrize(
    ("failed", "kept"),
    [
        (REPORTED, []),
        ({"failed": True, "msg": "an error in a template"}, [("swap_off", "m1", "Take step swap_off")]),
        ({"failed": True}, [("swap_off", "m1", "Take step swap_off")]),
    ],
)
def test_a_failure_is_kept_once(
    monkeypatch: pytest.MonkeyPatch, failed: dict[str, Any], kept: list[tuple[str, str, str]]
) -> None:
    steps: list[StepReport] = []
    monkeypatch.setattr(RunStore, "of_this_run", lambda: SimpleNamespace(add_step=steps.append))
    monkeypatch.setattr(ActionBase, "run", lambda *arguments: {})
    action = ActionModule.__new__(ActionModule)
    action._task = SimpleNamespace(args={})
    # Its arguments have their templates still.
    task = {"name": "Take step swap_off", "action": "kuberevive.cluster.swap_off", "args": {"step": "{{ gone }}"}}
    result = action.run(
        task_vars={"inventory_hostname": "m1", "ansible_failed_task": task, "ansible_failed_result": failed}
    )
    assert (result["changed"], result["msg"]) == (False, failed.get("msg", "failed without a message"))
    assert [(s.kind, s.host, s.title) for s in steps] == kept
    assert result["kind"] == ("swap_off" if kept else "encryption_config_sync")


def test_the_step_and_its_result_can_be_given(monkeypatch: pytest.MonkeyPatch) -> None:
    steps: list[StepReport] = []
    monkeypatch.setattr(RunStore, "of_this_run", lambda: SimpleNamespace(add_step=steps.append))
    monkeypatch.setattr(ActionBase, "run", lambda *arguments: {})
    action = ActionModule.__new__(ActionModule)
    step = {"kind": "swap_off", "title": "disable swap", "codes": ["host.swap_on"]}
    action._task = SimpleNamespace(args={"step": step, "result": {"failed": True, "msg": "it broke"}})
    assert action.run(task_vars={"inventory_hostname": "m1"})["msg"] == "it broke"
    assert steps == [StepReport("swap_off", "m1", "disable swap", ("host.swap_on",), "failed", msg="it broke")]
