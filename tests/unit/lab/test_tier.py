"""make test-release covers what all scenarios cover, with few of them."""

from __future__ import annotations

from dataclasses import replace

from scenarios.story import NO_UNDO, Story, all_stories
from scenarios.tier import covered_by, release_tier, undone_by

STORIES = {story.name: story for story in all_stories() if not story.must_fail}


def union(subjects, names):
    return frozenset().union(*(subjects(STORIES[name]) for name in names))


def test_it_covers_everything_and_has_no_scenario_to_spare():
    played, everything = release_tier().played, union(covered_by, STORIES)
    assert union(covered_by, played) == everything
    assert {kind for kind, __ in everything} >= {"finding", "repair", "consent", "profile", "layout", "machine"}
    pinned = {name for name, story in STORIES.items() if story.each_release}
    assert pinned <= played
    played -= {name for name in pinned if union(covered_by, played - {name}) == everything}
    assert [name for name in played if union(covered_by, played - {name}) == everything] == []
    assert len(played) < len(STORIES) / 2


def test_it_undoes_each_repair_that_any_scenario_can_undo():
    tier = release_tier()
    assert tier.undone < tier.played
    assert union(undone_by, tier.undone) == union(undone_by, STORIES) >= {"swap_off", "config_revert"}


def test_a_step_that_is_only_allowed_or_cannot_be_undone_does_not_count():
    story = Story("a", "", "v1.31", steps=frozenset({("swap_off", "w1")}), also=(("kubelet_start", "w1"),))
    assert {subject for subject in covered_by(story) if subject[0] in ("repair", "undo")} == {
        ("repair", "swap_off"),
        ("undo", "swap_off"),
    }
    assert not undone_by(replace(story, undo=False))


def test_the_other_scenarios_leave_the_undo_out(monkeypatch):
    story = Story("a", "", "v1.31", steps=frozenset({("swap_off", "w1")}))
    assert story.is_undone
    monkeypatch.setenv(NO_UNDO, "yes")
    assert not story.is_undone
