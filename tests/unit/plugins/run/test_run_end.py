"""Where and when a run removes backups at its end, and what runs.yml says of them, and names that match no run."""

from __future__ import annotations

import base64
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from builders.work import planned

from ansible_collections.kuberevive.cluster.plugins.action import run_end, run_info, run_names
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.step_base import StepBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport, StepResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer

RUN = "20261220T031500Z-0a1b2c3d"
NAMED = {"kuberevive_allow": ["etcd.quota_raise", f"backup.remove={RUN}"]}


@pytest.fixture
def sent(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> list[dict[str, Any]]:
    """The arguments of the scripts that are sent to a node. m1 and m2 are control plane nodes."""
    found: list[dict[str, Any]] = []

    def pipe(_: object, __: str, args: dict[str, Any], *___: object) -> Answer:
        found.append(args)
        journal = base64.b64encode(b"t\thosts_entry@m1\tput /etc/hosts\nt\tdisk_space@m1\tchanged\n").decode()
        return Answer(0, f"@value {RUN} 12 {journal}\n@done\n", "")

    monkeypatch.setattr(RunStore, "of_this_run", lambda: RunStore(tmp_path))
    monkeypatch.setattr(StepBase, "pipe", pipe)
    monkeypatch.setattr(StepBase, "lock", lambda *_: None)
    monkeypatch.setattr(StepBase, "_reachable_masters", lambda _: ["m1", "m2"])
    return found


def task(action: Any, host: str, variables: dict[str, Any], check: bool = False, **args: Any) -> dict[str, Any]:
    work = action.ActionModule.__new__(action.ActionModule)
    work._task, work._templar = SimpleNamespace(args=args, check_mode=check), SimpleNamespace(template=lambda it: it)
    result: dict[str, Any] = work.run(task_vars={"inventory_hostname": host, **variables})
    return result


@pytest.mark.parametrize(("changed", "pruned"), [("m1", ["m1", "m2"]), ("w1", ["w1"])])
def test_a_control_plane_node_may_have_the_snapshot_for_another(
    sent: list[dict[str, Any]], changed: str, pruned: list[str]
) -> None:
    step = replace(planned("swap_off", {}), host=changed)
    RunStore.of_this_run().add_step(StepReport.of(step, "done", StepResult(changed=True)))
    for host in ("m1", "m2", "w1"):
        task(run_end, host, {}, keep=7)
        assert sent == [{"keep": 7, "mib": 2048, "remove": []}] * (host in pruned)
        sent.clear()


def test_a_run_that_is_named_is_removed_and_no_other(sent: list[dict[str, Any]]) -> None:
    task(run_end, "w1", NAMED, keep=7)
    assert sent == [{"keep": 0, "mib": 2048, "remove": [RUN]}]


@pytest.mark.parametrize(("how", "said"), [({"healthy": "False"}, "not healthy"), ({"check": True}, "would remove")])
def test_not_while_the_cluster_is_broken_nor_in_check_mode(
    sent: list[dict[str, Any]], how: dict[str, Any], said: str
) -> None:
    assert said in task(run_end, "m1", NAMED, **how)["msg"]
    assert sent == []


def test_not_while_another_run_has_the_lock(sent: list[dict[str, Any]], monkeypatch: pytest.MonkeyPatch) -> None:
    def lock(*_: object) -> None:
        raise StepRefused("locked", "another run")

    monkeypatch.setattr(StepBase, "lock", lock)
    assert (task(run_end, "m1", NAMED)["msg"], sent) == ("old saved files were not removed: another run", [])


@pytest.mark.usefixtures("sent")
def test_the_list_of_runs_says_what_can_be_undone() -> None:
    (run,) = task(run_info, "m1", {})["runs"]
    assert (run["run"], run["kib"]) == (RUN, 12)
    assert list(run["undo"].values()) == ["can be undone on request", "cannot be undone"]


@pytest.fixture
def named(sent, monkeypatch):
    """Run run_names in a play whose w1 is unreachable. Return its error, or else its warnings."""
    warnings = []
    monkeypatch.setattr(RunStore, "node", lambda _, host: SimpleNamespace(reachable=host == "m1"))
    monkeypatch.setattr(run_names, "Display", lambda: SimpleNamespace(warning=warnings.append))

    def check(allow=(), **args):
        result = task(run_names, "m1", {"ansible_play_hosts_all": ["m1", "w1"], "kuberevive_allow": allow}, **args)
        return result["msg"] if result.get("failed") else warnings

    return check


def test_names_that_the_nodes_know_pass(named):
    assert named(NAMED["kuberevive_allow"], run=RUN, also="hosts_entry,all") == []


@pytest.mark.parametrize("run", ["20260101T000000Z-12345678", RUN[:-1], "last"])
def test_a_run_that_no_node_has_is_answered_with_those_that_exist(named, run):
    assert named(run=run, also="hosts_entry").startswith(
        f"Nothing was done: the run {run} is on none of these nodes: m1 (w1 could not be asked). "
        f"Their newest runs are {RUN}"
    )


def test_a_misspelt_repair_is_refused(named):
    assert "unknown name 'host_entry' (did you mean hosts_entry? the repairs" in named(run=RUN, also="host_entry")


def test_names_without_effect_give_a_warning(named):
    repair, removal = named(["backup.remove=20260101T000000Z-12345678"], run=RUN, also="swap_off")
    assert repair.startswith("kuberevive_undo contains swap_off without effect")
    assert (removal.startswith("backup.remove has no effect"), RUN in removal) == (True, True)
