"""Repairs the broken cluster twice, before the first test of this folder."""

from __future__ import annotations

import pytest

from scenarios.phases import converge
from scenarios.story import Story


@pytest.fixture(scope="session", autouse=True)
def repaired_lab(request: pytest.FixtureRequest, story: Story, broken_lab: None) -> None:
    assert not request.session.testsfailed, "the cluster is not repaired, because a test of its diagnosis has failed"
    converge(story)
    has_changed_again = converge(story)
    assert not has_changed_again, f"the second run has changed something: see {story.out / 'converge-2'}"
