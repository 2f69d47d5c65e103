"""The replacement of an etcd member, with every event at every command, from every state that such runs leave behind.

The repair is the real one; the cluster and the scripts on its nodes are a model, which asserts the invariants.
"""

from __future__ import annotations

import itertools
import time
from contextlib import suppress
from dataclasses import replace

import pytest
from ansible.errors import AnsibleError
from builders.etcd_model import EVENTS, Killed, Run, World
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd.members import (
    etcd_member_replace_apply as etcd_member_replace,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused

_STEP = planned("etcd_member_replace", {})


@pytest.fixture(autouse=True)
def three_attempts(monkeypatch: pytest.MonkeyPatch) -> None:
    """Of the shortest wait."""
    ticks = itertools.count(step=29)
    monkeypatch.setattr(time, "sleep", lambda seconds: None)
    monkeypatch.setattr(time, "monotonic", lambda: next(ticks))


def played(run: Run) -> Run:
    with suppress(Killed, StepRefused, AnsibleError):
        any(part.failed for part in etcd_member_replace.apply(Work(run.answer), replace(_STEP, args=run.world.args())))
    return run


def explored(size: int) -> set[World]:
    """All states at the start of a run. Between two runs, the other nodes may return."""
    seen: set[World] = set()
    waiting = {World(size)}
    while waiting:
        world = waiting.pop()
        seen.add(world)
        if world.entry == world.data != "" and not world.is_marked:
            continue  # nothing is planned for it any more
        commands = range(played(Run(world)).commands)
        left = {played(Run(world, number, event)).world for number in commands for event in EVENTS}
        waiting |= (left | {replace(each, down=each.down & {"m1"}) for each in left}) - seen
    return seen


@pytest.mark.release
@pytest.mark.parametrize("size", [3, 4, 5])
def test_no_event_costs_the_quorum_and_the_next_run_finishes(size: int) -> None:
    worlds = explored(size)
    stages = {(w.entry, w.is_learner, w.is_marked) for w in worlds}
    assert stages == {("1", False, False), ("", False, False), *itertools.product("9", (False, True), (False, True))}
    for world in worlds:
        if world.is_marked or not world.data:
            assert played(Run(replace(world, down=world.down & {"m1"}))).world.is_repaired, world


@pytest.mark.parametrize("down", [frozenset(), frozenset({"m1"})])
def test_the_second_voter_after_a_restore_is_finished(down: frozenset[str]) -> None:
    assert played(Run(World(2, entry="9", data="9", is_marked=True, down=down))).world.is_repaired


def test_the_model_finds_what_a_new_voter_would_cost(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Run, "adds_learner", lambda self, body: False)
    with pytest.raises(AssertionError, match="has cost the quorum"):
        played(Run(World(4, entry="", down=frozenset({"m1", "m3"}))))
