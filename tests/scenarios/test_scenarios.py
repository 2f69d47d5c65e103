"""Every scenario of tests/stories: create, break, diagnose, --check, repair, repair again, verify, destroy.

One of them: pytest tests/scenarios -k compound-1-31. What it said: tests/output/<scenario>*.
"""

from __future__ import annotations

import pytest

from scenarios.pool import Pool
from scenarios.recording import is_kept_recorded
from scenarios.shards import selected_shard
from scenarios.story import Story, all_stories, only_records, plays_all, plays_release
from scenarios.tier import release_tier


def _is_due(story: Story) -> bool:
    if only_records():
        return is_kept_recorded(story)
    return story.name in release_tier().played if plays_release() else story.everyday or plays_all()


_TODAY = selected_shard().select(list(filter(_is_due, all_stories())))


@pytest.mark.parametrize("story", [s for s in _TODAY if not s.must_fail], ids=lambda story: story.name)
def test_scenario(pool: Pool, story: Story) -> None:
    result = pool.result(story.name)
    assert result.rc == 0, f"{story.says}\n{result.log}:\n{result.reason()}"


@pytest.mark.parametrize("story", [s for s in _TODAY if s.must_fail], ids=lambda story: story.name)
def test_scenario_that_must_fail(pool: Pool, story: Story) -> None:
    """If a scenario could not fail, the others would prove nothing."""
    result = pool.result(story.name)
    assert result.rc != 0
    assert "FAILED" in result.tail(), result.tail()
    assert "test_diagnosis_finds_the_root_causes_and_no_other" in result.tail(400), result.tail()
