"""Which scenario gets which lab, and that every lab is taken down."""

from __future__ import annotations

import time
from pathlib import Path
from threading import Barrier

import pytest

from scenarios import pool
from scenarios.story import Story

STORIES = (
    Story("a", "", "current", traceless=True),
    Story("b", "", "legacy"),
    Story("c", "", "current", unattended=True),
    Story("d", "", "current", traceless=True),
    Story("e", "", "current"),
    Story("f", "", "current"),
)


@pytest.mark.parametrize(
    ("failing", "expected"),
    [
        ("", "a d@a e@a -a b -b c -c f -f"),
        ("a", "a -a b -b c -c d e@d -d f -f"),
        ("d", "a d@a -a b -b c -c e -e f -f"),
    ],
)
def test_a_lab_serves_the_next_of_its_kind_only_after_a_traceless_one_has_passed(
    monkeypatch: pytest.MonkeyPatch, failing: str, expected: str
) -> None:
    events: list[str] = []

    def play(story: Story, lab: str) -> pool.Result:
        events.append(f"{story.name}@{lab}".rstrip("@"))
        return pool.Result(int(story.name == failing), 1, Path())

    monkeypatch.setattr(pool, "_play", play)
    monkeypatch.setattr(pool, "_down", lambda name: events.append(f"-{name}"))
    monkeypatch.setattr(pool, "_vacant", lambda story: [])
    made = pool.Pool(STORIES, 1)
    assert "".join(story.name for story in STORIES if made.result(story.name).rc) == failing
    assert " ".join(events) == expected


def test_one_whose_golden_cluster_is_vacant_goes_first(monkeypatch: pytest.MonkeyPatch) -> None:
    events: list[str] = []
    monkeypatch.setattr(pool, "_play", lambda story, lab: pool.Result(1, 1, Path()))
    monkeypatch.setattr(pool, "_down", events.append)
    monkeypatch.setattr(pool, "_vacant", lambda story: [1] if story.profile == "legacy" else [])
    pool.Pool(STORIES[:2], 1).result("a")
    assert events == ["b", "a"]


@pytest.mark.parametrize(
    ("layout", "nodes", "together"), [("kubeadm", 3, 1), ("kubeadm", 8, 2), ("kubeadm", 11, 2), ("cilium", 16, 2)]
)
def test_no_more_nodes_run_than_fit(monkeypatch: pytest.MonkeyPatch, layout: str, nodes: int, together: int) -> None:
    running: set[str] = set()
    seen = []
    all_there = Barrier(together, timeout=60)

    def play(story: Story, lab: str) -> pool.Result:
        running.add(story.name)
        all_there.wait()
        time.sleep(0.1)  # a lab that does not fit would start now
        seen.append(len(running))
        all_there.wait()
        running.remove(story.name)
        return pool.Result(0, 1, Path())

    monkeypatch.setattr(pool, "_play", play)
    monkeypatch.setattr(pool, "_down", lambda name: None)
    monkeypatch.setattr(pool, "_vacant", lambda story: [])
    made = pool.Pool([Story(name, "", "current", layout=layout) for name in "abcd"], 4, nodes)
    assert [made.result(name).rc for name in "abcd"] == [0] * 4
    assert seen == [together] * 4


@pytest.mark.parametrize("order", ["vwab", "abvw", "avbw"])
def test_a_virtual_machine_has_the_host_to_itself(monkeypatch, order):
    running, seen = set(), []

    def play(story, lab):
        running.add(story.name)
        time.sleep(0.1)  # another lab would start now
        seen.append(set(running))
        running.remove(story.name)
        return pool.Result(0, 1, Path())

    monkeypatch.setattr(pool, "_play", play)
    monkeypatch.setattr(pool, "_down", lambda name: None)
    monkeypatch.setattr(pool, "_vacant", lambda story: [])
    made = pool.Pool([Story(name, "", "v1.31", topology="1+1", vm=("w1",) * (name in "vw")) for name in order], 4, 16)
    assert [made.result(name).rc for name in order] == [0] * 4
    assert [names for names in seen if names & {"v", "w"} and len(names) > 1] == []
