"""Starts the scenarios that were selected, when all unit tests before them have passed."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from typing import Any

import pytest

from scenarios.client import CLIENT
from scenarios.pool import MOST_LABS, Pool, labs_at_once
from scenarios.story import Story, all_stories, plays_all

_NODES = 6  # for each core, in make test-all
_SLOWEST = pytest.StashKey[list[tuple[float, str]]]()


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
    if plays_all() and not os.environ.get("KUBEREVIVE_LABS"):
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
