"""Starts the selected scenarios when all unit tests before them have passed, and records the other tests here."""

from __future__ import annotations

import os
from collections.abc import Generator, Iterator, Sequence
from pathlib import Path
from typing import Any

import pytest

from scenarios.client import CLIENT
from scenarios.memory import commit_of
from scenarios.pool import MOST_LABS, Pool, labs_at_once
from scenarios.results import record
from scenarios.shards import selected_shard
from scenarios.story import Story, all_stories, only_records, plays_all

_NODES = 4  # for each core, in make test-all. An idle node takes about a tenth of one
_COMMIT_AT_START = commit_of("tests/chaos") if plays_all() else ""
_SLOWEST = pytest.StashKey[list[tuple[float, str]]]()


def _recorded_as(item: pytest.Item) -> str:
    """Return a test's name in the table of results. Empty for a scenario, which the pool records, and a unit test."""
    is_own = item.path.parent == Path(__file__).parent and "pool" not in getattr(item, "fixturenames", ())
    return f"{item.path.stem}::{item.name}" if is_own and plays_all() else ""


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Deselect the tests that SHARD=missing or SHARD=since:COMMIT leaves out."""
    done = selected_shard().not_due
    config.hook.pytest_deselected(items=[item for item in items if _recorded_as(item) in done])
    items[:] = [item for item in items if _recorded_as(item) not in done]


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Record a test that is no scenario. A fixture that fails before or after it is a failure, too."""
    report = yield
    if (name := _recorded_as(item)) and (report.failed or (report.passed and report.when == "call")):
        record(name, _COMMIT_AT_START, report.duration, has_passed=report.passed)
    return report


def selected(items: Sequence[Any]) -> list[Story]:
    """The stories of the tests that -k and the like left over; tests that only read stories start no lab."""
    names = {
        item.callspec.params["story"].name
        for item in items
        if hasattr(item, "callspec") and {"pool", "story"} <= set(getattr(item, "fixturenames", ()))
    }
    return [story for story in all_stories() if story.name in names]


@pytest.fixture(scope="session")
def pool(request: pytest.FixtureRequest) -> Iterator[Pool]:
    """All selected scenarios, running."""
    if request.session.testsfailed:
        pytest.exit("tests before the lab scenarios have failed: no lab was started", returncode=1)
    # Most of a scenario is waiting, but every node takes processor time even then: more of them finish fewer scenarios.
    if (plays_all() or only_records()) and not os.environ.get("KUBEREVIVE_LABS"):
        made = Pool(selected(request.session.items), MOST_LABS, _NODES * (os.cpu_count() or 1))
    else:
        made = Pool(selected(request.session.items), labs_at_once())
    yield made
    made.stop()
    request.config.stash[_SLOWEST] = made.slowest[:10]


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    """The slowest ten, and what clients of the repaired clusters saw."""
    for seconds, name in config.stash.get(_SLOWEST, []):
        terminalreporter.write_line(f"{seconds:6.0f} s  {name}")
    ran = {report.nodeid for report in terminalreporter.stats.get("passed", [])}
    for story in all_stories():
        path = story.out / CLIENT
        if path.exists() and any(f"[{story.name}]" in node for node in ran):
            for line in path.read_text(encoding="utf-8").splitlines():
                terminalreporter.write_line(f"{story.name}, through the load balancer while it was repaired: {line}")
