"""Scenarios over several sittings: each belongs to one part, and a passed one is replayed only after a change."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

from scenarios import memory, pool, results
from scenarios.shards import is_first_shard_of_all, parse_shard
from scenarios.story import all_stories

STORIES = list(all_stories())


def test_the_parts_are_all_of_them_and_none_twice() -> None:
    parts = [parse_shard(f"{number}/4").select(STORIES) for number in (1, 2, 3, 4)]
    assert sorted(story.name for part in parts for story in part) == sorted(story.name for story in STORIES)
    assert max(map(len, parts)) - min(map(len, parts)) <= 1


@pytest.mark.parametrize("wanted", ["", "2", "0/4", "5/4", "a/b", "1/0"])
def test_what_is_no_part_is_reported(wanted: str) -> None:
    with pytest.raises(ValueError, match="SHARD is a part of the scenarios, such as 2/4"):
        parse_shard(wanted).select(STORIES)


def test_what_passed_is_known_until_it_changes(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(memory, "_CACHE", tmp_path)
    story, other = STORIES[:2]
    assert memory.passed(story) == 0
    memory.remember(story, 321.4)
    assert (memory.passed(story), memory.passed(other)) == (321, 0)
    monkeypatch.setattr(memory, "_made_of", lambda scenario: "another tree")
    assert memory.passed(story) == 0


@pytest.fixture
def table(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Path:
    path = tmp_path / "scenarios.csv"
    path.write_text("scenario,result,date,commit,seconds\n", encoding="utf-8")
    monkeypatch.setattr(results, "_TABLE", path)
    return path


def test_a_scenario_is_missing_unless_its_last_result_is_a_pass(table: Path) -> None:
    fixed, broken, unplayed = STORIES[:3]
    for story, has_passed in ((broken, True), (fixed, False), (broken, False), (fixed, True)):
        results.record(story.name, "0123abcd", 12.3, has_passed=has_passed)
    assert parse_shard("missing").select(STORIES[:3]) == [broken, unplayed]
    assert parse_shard("1/1").select(STORIES) == STORIES
    first_cells = [line.split(",")[0] for line in table.read_text(encoding="utf-8").splitlines()]
    assert first_cells == ["scenario", fixed.name, broken.name]


def test_a_pass_before_the_commit_or_on_another_branch_is_due_again(monkeypatch, table):
    monkeypatch.setattr(memory, "ROOT", table.parent)
    memory.git("init")
    for message in ("old", "first", "later"):
        memory.git("-c", "user.name=a", "-c", "user.email=a@example.test", "commit", "--allow-empty", "-m", message)
    later, first, old = (each[:8] for each in memory.git("rev-list", "HEAD").split())
    for story, commit in zip(STORIES, (first, f"{later}+", old, "0123abcd"), strict=False):
        results.record(story.name, commit, 1, has_passed=True)
    assert parse_shard("since:HEAD~1").select(STORIES[:5]) == STORIES[2:5]
    with pytest.raises(ValueError, match="needs a commit of this repository, not 'monday'"):
        parse_shard("since:monday").select(STORIES)


@pytest.mark.parametrize(("scenarios", "rc", "counts"), [("all", 0, True), ("all", 1, False), ("", 0, False)])
def test_only_a_pass_with_the_undo_counts(
    monkeypatch: pytest.MonkeyPatch, table: Path, scenarios: str, rc: int, counts: bool
) -> None:
    monkeypatch.setenv("KUBEREVIVE_SCENARIOS", scenarios)
    for name in ("memory._CACHE", "story.ROOT", "pool.ROOT"):
        monkeypatch.setattr(f"scenarios.{name}", table.parent)
    monkeypatch.setattr(memory, "_made_of", lambda scenario: "tree")
    monkeypatch.setattr(pool, "say", lambda text: None)
    monkeypatch.setattr(subprocess, "run", lambda argv, **_: subprocess.CompletedProcess(argv, rc, ""))
    story = STORIES[0]
    assert pool.Pool([story], 1).result(story.name).rc == rc
    assert (table.parent / "tree" / story.name).exists() == counts
    assert (story.name in results.recorded_as_passed()) == counts


@pytest.mark.parametrize(
    ("wanted", "is_first"),
    [("", True), ("1/4", True), ("11/12", False), ("missing", True), ("since:HEAD", True)],
)
def test_only_a_later_part_leaves_out_the_tests_that_are_no_scenario(monkeypatch, wanted, is_first):
    monkeypatch.setenv("KUBEREVIVE_SCENARIOS", "all")
    monkeypatch.setenv("KUBEREVIVE_SHARD", wanted)
    assert is_first_shard_of_all() == is_first


_OTHER_TESTS = """
import pytest

@pytest.fixture
def loses_data():
    yield
    assert False

def test_passes(): pass
def test_fails(): assert False
def test_skipped(): pytest.skip()
def test_loses_data(loses_data): pass
"""


@pytest.mark.slow
def test_a_test_that_is_no_scenario_is_recorded_and_only_replayed_if_missing(table):
    """The hooks of tests/scenarios/conftest.py run on a directory of this test's own."""
    hooks = (memory.ROOT / "tests/scenarios/conftest.py").read_text(encoding="utf-8")
    own_table = f"import scenarios.results; scenarios.results._TABLE = Path({str(table)!r})"
    (table.parent / "conftest.py").write_text(f"{hooks}\n{own_table}\n", encoding="utf-8")
    (table.parent / "test_other.py").write_text(_OTHER_TESTS, encoding="utf-8")
    env = {"PYTHONPATH": os.pathsep.join(sys.path), "KUBEREVIVE_SCENARIOS": "all", "KUBEREVIVE_SHARD": "missing"}

    def last_line():
        argv = [sys.executable, "-m", "pytest", "-q"]
        done = subprocess.run(argv, cwd=table.parent, env=os.environ | env, capture_output=True, text=True, check=False)
        return done.stdout.splitlines()[-1]

    assert "deselected" not in last_line()
    assert [line.split(",")[:2] for line in table.read_text(encoding="utf-8").splitlines()[1:]] == [
        ["test_other::test_fails", "FAILED"],
        ["test_other::test_loses_data", "FAILED"],
        ["test_other::test_passes", "passed"],
    ]
    assert last_line().startswith("1 failed, 1 passed, 1 skipped, 1 deselected, 1 error")
