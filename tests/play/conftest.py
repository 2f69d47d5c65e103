"""Plays one scenario: pytest tests/play --story NAME. Its lab stays up.

The tests in broken/ come before the repair, and those in repaired/ after it.
"""

from __future__ import annotations

from collections.abc import Generator
from typing import Any

import pytest

from scenarios.nodes import journals
from scenarios.phases import create, prepare
from scenarios.story import STORIES, Story, read_story


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--story", required=True, help="the name of a scenario in tests/stories")


def _story(config: pytest.Config) -> Story:
    return read_story(STORIES / f"{config.getoption('story')}.yml")


def pytest_configure(config: pytest.Config) -> None:
    """The markers that say for which scenarios a test is, and when it runs."""
    config.addinivalue_line("markers", "only(condition): for scenarios of which condition(story) is true")
    config.addinivalue_line("markers", "last: removes what other tests read")
    config.addinivalue_line("markers", "recorded: make record runs it, too")


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Keep what is for this scenario."""
    story = _story(config)
    wanted = [i for i in items if all(mark.args[0](story) for mark in i.iter_markers("only"))]
    items[:] = sorted(wanted, key=lambda item: item.get_closest_marker("last") is not None)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> Generator[None, Any, Any]:
    """A failed test shows what kubelet said on every node."""
    report = yield
    if report.when == "call" and report.failed:
        report.sections.append(("kubelet on the nodes", journals(_story(item.config))))
    if report.when == "setup" and report.failed:
        item.session.shouldfail = "a phase of the scenario has failed"
    return report


@pytest.fixture(scope="session")
def story(pytestconfig: pytest.Config) -> Story:
    """The scenario that is played."""
    return _story(pytestconfig)


@pytest.fixture(scope="session", autouse=True)
def broken_lab(story: Story) -> None:
    """Bring a healthy cluster up, note its data, and break it."""
    create(story)
    prepare(story)
