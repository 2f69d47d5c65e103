"""Tests which node-local repairs run at the same time, and the age of layers that were not read again."""

from __future__ import annotations

from datetime import datetime, timedelta, timezone
from types import SimpleNamespace

import pytest
from builders.putting import sent_by

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.inspection import _due
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import rounds
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport, StepResult, Wait
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.observe import merge, unreachable
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.outdated import IDLE, is_recent
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS, Node, Step

registry.load()
START = datetime(2026, 12, 26, 3, tzinfo=timezone.utc)


def at(seconds: int) -> datetime:
    """After the first inspection."""
    return START + timedelta(seconds=seconds)


@pytest.mark.parametrize(
    ("planned", "expected"),
    [
        ("disk_space@m2 swap_off@m3 ip_forward@w1", "disk_space+swap_off+ip_forward"),
        ("disk_space@m2 swap_off@m2 swap_off@m3 ip_forward@w1", "disk_space swap_off+ip_forward"),
        ("disk_space@m2 swap_off@m3 ip_forward@m2", "disk_space+swap_off ip_forward"),
        ("disk_space@m2 unit_restore@m1 swap_off@m3", "disk_space unit_restore swap_off"),
        ("kubelet_flags@w1 kubelet_config@m1 kubelet_start@m2", "kubelet_flags+kubelet_config kubelet_start"),
        ("swap_off@m3 key_mode@m1", "swap_off key_mode"),
        ("", ""),
    ],
)
def test_only_independent_steps_on_different_nodes_share_a_round(planned: str, expected: str) -> None:
    pairs = (each.split("@") for each in planned.split())
    steps = [Step(kind, registry.KINDS[kind].phase, host, "", (), {}) for kind, host in pairs]
    assert " ".join("+".join(kinds) for kinds in rounds(steps)) == expected


def test_a_repair_that_touches_only_its_node_has_no_part_on_another_and_need_not_be_alone() -> None:
    own = [kind for kind in registry.KINDS.values() if kind.touches]
    assert own
    assert [k.kind for k in own if k.alone or not set(k.touches) <= set(LAYERS)] == []
    for kind in own:
        assert kind.scripts or sent_by(kind.kind, path="/a", content="a"), kind.kind


def test_a_layer_does_not_become_younger_when_another_is_read() -> None:
    node = Node("m1", ("masters",), START, sections=dict.fromkeys(LAYERS, "ok"))
    for seconds, layer in ((4, "host"), (8, "pki")):
        node = merge(node, Node("m1", ("masters",), at(seconds), sections={layer: "ok"}))
    assert [node.seen(layer) for layer in ("controllers", "host", "pki")] == [START, at(4), at(8)]
    assert is_recent(node, LAYERS, at(10), 10)
    assert not is_recent(node, LAYERS, at(11), 10)
    assert is_recent(node, ("host", "pki"), at(11), 10)


@pytest.mark.parametrize(
    ("ago", "event", "due"),
    [(5, "", ()), (40, "", LAYERS), (5, "step", LAYERS), (5, "wait", LAYERS), (5, "start", LAYERS)],
)
def test_an_unreachable_host_is_tried_again_unless_the_run_is_idle(monkeypatch, tmp_path, ago, event, due):
    store, now = RunStore(tmp_path), datetime.now(timezone.utc)
    monkeypatch.setattr(RunStore, "of_this_run", classmethod(lambda cls: store))
    store.put_note(IDLE, event != "start")
    if event == "step":
        store.add_step(StepReport.of(Step("swap_off", "host", "m1", "", ()), "done", StepResult()))
    if event == "wait":
        store.add_wait(Wait("m1", now, now, "waited for an API server"))
    action = SimpleNamespace(_task=SimpleNamespace(check_mode=False), _templar=None)
    node = unreachable("w1", ("workers",), "timeout", now - timedelta(seconds=ago))
    assert _due(action, {}, node, LAYERS, 30, ["m1"]) == due
