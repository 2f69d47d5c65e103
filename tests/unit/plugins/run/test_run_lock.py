"""One run repairs a cluster at a time: whose lock counts, and what a run does that finds another one's."""

from __future__ import annotations

import os
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest
from builders.captured import captured
from builders.diagnosed import diagnose
from builders.work import planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.step_base import StepBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.run_lock import Holder, holder_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import run_lock
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore, this_machine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

NIGHT = "20261220T031500Z-0a1b2c3d"


class Nodes:
    """What run_lock.sh does, on nodes that are a table."""

    def __init__(self, **held: str) -> None:
        self.held = held

    def ask(self, host: str, args: dict[str, str]) -> str:
        holder = self.held.get(host, "")
        if holder == "full":
            raise run_lock.NotStored("no space")
        if holder and holder.split()[0] not in ("own", args.get("over")):
            return f"{holder} 700 100"
        if args.get("unlock"):
            self.held.pop(host, None)
        else:
            self.held[host] = "own " + args["owner"]
        return ""


def store(folder: Path, process: int = 1) -> RunStore:
    return RunStore(folder / f"ansible-local-{process}abcdefgh" / "kuberevive")


def test_the_lock_is_taken_on_every_node_once_and_given_back(tmp_path: Path) -> None:
    nodes, own = Nodes(), store(tmp_path)
    assert run_lock.lock(own, ["m1", "m2"], 600, nodes.ask) == ""
    assert set(nodes.held) == {"m1", "m2"}
    nodes.held.clear()
    assert run_lock.lock(own, ["m1", "m2"], 600, nodes.ask) == ""  # still valid: nobody is asked
    assert nodes.held == {}
    assert run_lock.lock(own, ["m1", "m2"], 1800, nodes.ask) == ""  # renewed for a long step
    run_lock.unlock(own, ["m1", "m2"], nodes.ask)
    assert nodes.held == {}


def test_a_lock_that_a_reboot_took_is_taken_again_for_no_less_time_or_found_to_be_anothers(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    nodes, own, now = Nodes(), store(tmp_path), [1000]
    monkeypatch.setattr(run_lock, "time", SimpleNamespace(time=lambda: now[0]))
    run_lock.lock(own, ["m1"], 1200, nodes.ask)
    until = own.lock()[1]
    nodes.held.clear()
    now[0] += 60
    assert run_lock.lock(own, ["m1"], 60, nodes.ask, is_renewal=True) == ""
    assert nodes.held == {}
    assert run_lock.lock(own, ["m1"], 60, nodes.ask) == ""
    assert (set(nodes.held), own.lock()[1]) == ({"m1"}, until)
    nodes.held["m1"] = f"{NIGHT} ops jump/1 7:8"
    now[0] += 60
    assert run_lock.lock(own, ["m1"], 60, nodes.ask).startswith("another run is repairing")


def test_a_run_that_finds_anothers_lock_keeps_none(tmp_path: Path) -> None:
    nodes = Nodes(m2=f"{NIGHT} ops jump/1 7:8")
    other = run_lock.lock(store(tmp_path), ["m1", "m2"], 600, nodes.ask)
    assert other == (
        f"another run is repairing this cluster since 2026-12-20 03:15 UTC: {NIGHT}, started by ops on jump"
    )
    assert set(nodes.held) == {"m2"}


@pytest.mark.parametrize(
    ("full", "masters", "is_locked"),
    [("m1", "m1 m2 m3", True), ("m1 m3", "m1 m2 m3", False), ("m2", "m1 m2", False), ("m1", "m1", False)],
)
def test_a_majority_must_store_it(tmp_path: Path, full: str, masters: str, is_locked: bool) -> None:
    nodes, own = Nodes(**dict.fromkeys(full.split(), "full")), store(tmp_path)
    for _ in range(2):  # the next step is told the same
        why = run_lock.lock(own, masters.split(), 600, nodes.ask)
        assert why.partition("(")[2] == (
            "" if is_locked else "; ".join(f"{host}: no space" for host in full.split()) + ")"
        )
        assert set(nodes.held) == set((masters if is_locked else full).split())


def test_without_a_majority_a_step_that_has_begun_keeps_the_rest_and_no_other_begins(tmp_path: Path) -> None:
    nodes, own = Nodes(m1="full"), store(tmp_path)
    with own.running(planned("swap_off", {})):
        assert run_lock.lock(own, ["m1", "m2"], 600, nodes.ask, is_renewal=True) == ""
        assert "majority" in run_lock.lock(own, ["m1", "m2"], 600, nodes.ask)
        assert set(nodes.held) == {"m1", "m2"}
    run_lock.unlock(own, ["m1", "m2"], nodes.ask)
    assert set(nodes.held) == {"m1"}


@pytest.mark.parametrize(
    ("machine", "process", "broken", "is_over"),
    [
        ("here", "gone", "", True),  # it was killed
        ("here", "later", "", True),  # another process has its id now
        ("here", "running", "", False),
        ("elsewhere", "gone", "", False),  # nobody here knows
        ("elsewhere", "gone", NIGHT, True),
        ("elsewhere", "gone", "another", False),
        ("here", "-", "", False),
    ],
)
def test_the_lock_of_a_run_that_was_killed_does_not_count(
    tmp_path: Path, machine: str, process: str, broken: str, is_over: bool
) -> None:
    started = Path("/proc/self/stat").read_text().rpartition(")")[2].split()[19]
    of = {"gone": "4194399:1", "later": f"{os.getpid()}:1", "running": f"{os.getpid()}:{started}", "-": "-"}[process]
    where = this_machine() if machine == "here" else "jump/1"
    nodes = Nodes(m1=f"{NIGHT} ops {where} {of}")
    other = run_lock.lock(store(tmp_path), ["m1"], 600, nodes.ask, broken)
    assert (not other) is is_over


@pytest.mark.parametrize("line", ["", "a b c", "r u m p x 1", "r u m p 100 100", "r u m p 1 100"])
def test_what_is_no_valid_lock_is_nobodys(line: str) -> None:
    assert holder_of(line) is None
    assert holder_of("r u m p 101 100") == Holder("r", "u", "m", "p", 1)


def test_while_another_run_repairs_the_cluster_nothing_is_changed_and_one_finding_says_why() -> None:
    other = Holder(NIGHT, "ops", "jump/1", "7:8", 300)
    cluster = replace(captured("current", "power-loss"), locked_by=other)
    findings = registry.with_repairs(cluster, diagnose(cluster)[0])
    (said,) = (f for f in findings if f.code == "host.run_in_progress")
    assert (said.host, said.severity, said.summary) == ("m1", "warning", other.sentence)
    assert said.evidence[0].endswith(f"-e kuberevive_break_lock={NIGHT} removes it now")
    steps, refusals = plan(cluster, findings)
    assert steps == ()
    assert {r.reason for r in refusals} == {f"no node is changed: {other.sentence}"}


class Starts(StepBase):
    """Any repair."""

    def apply(self, step: Step) -> Iterator[StepResult]:
        yield StepResult(changed=True)


@pytest.mark.parametrize(
    ("kinds", "states"),
    [
        ("swap_off kubelet_start", ["refused", "refused"]),
        ("disk_space kubelet_start swap_off", ["done", "done", "refused"]),
    ],
)
def test_without_a_majority_only_space_is_freed_and_a_kubelet_started_again(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, kinds: str, states: list[str]
) -> None:
    monkeypatch.setattr(RunStore, "of_this_run", lambda: store(tmp_path))
    monkeypatch.setattr(StepBase, "_reachable_masters", lambda _: ["m1"])
    monkeypatch.setattr(StepBase, "pipe", lambda *_: Answer(4, "@failed no space", ""))
    work = Starts.__new__(Starts)
    work._task, work._templar = SimpleNamespace(check_mode=False), SimpleNamespace(template=str)
    for kind in kinds.split():
        work.KIND = kind
        said = work.do(planned(kind, {}), {})["msg"]
    assert [step.state for step in store(tmp_path).steps()] == states
    assert said.endswith("on a majority of the control plane nodes (m1: no space)")
