"""The scenarios' own files."""

from __future__ import annotations

import subprocess
from pathlib import Path
from types import SimpleNamespace

import pytest
from builders.rules import for_each

from kr_lab.faults import catalogue
from kr_lab.state import check_name
from scenarios.conftest import selected
from scenarios.story import Story, all_stories, read_story

STORIES = all_stories()
FAULTS = {fault.name for fault in catalogue()}


@for_each(STORIES)
def test_a_scenario_can_be_played(story: Story) -> None:
    """Its lab has its name, its faults exist, what it asks on nodes is sh and is asked on nodes that are on."""
    assert check_name(story.name) == story.name
    assert {fault["fault"] for fault in story.breaks} <= FAULTS
    events = [(at, text) for at, *texts in story.meanwhile for text in texts]
    for at, script in (*story.interrupt, *events, *story.prove):
        assert at in story.on
        done = subprocess.run(["dash", "-n"], input=script, text=True, capture_output=True, check=False)
        assert (done.returncode, done.stderr) == (0, "")


def test_make_test_compiles_no_kubernetes() -> None:
    """CI has no time for that."""
    assert {story.profile for story in STORIES if story.everyday} == {"v1.31"}


def test_no_tier_plays_a_scenario_because_it_is_like_one_of_its_own() -> None:
    pinned = {story.name for story in STORIES if story.everyday or story.each_release}
    assert pinned & {"compound-legacy", "compound-1-18"} == {"compound-legacy"}


def test_the_labs_of_make_test_have_awkward_bystanders() -> None:
    for story in (story for story in STORIES if story.everyday and not story.must_fail):
        assert {"fault": "workload.bystanders"} in story.breaks, story.name


def test_a_story_says_where_and_when_it_is_interrupted(tmp_path: Path) -> None:
    path = tmp_path / "scenario.yml"
    path.write_text("says: x\nprofile: current\ninterrupt: [{at: m2, when: test -e /there}]\n")
    assert read_story(path).interrupt == (("m2", "test -e /there"),)


def test_an_unknown_word_is_reported(tmp_path: Path) -> None:
    path = tmp_path / "scenario.yml"
    path.write_text("says: x\nprofile: current\ninterupt: []\n")
    with pytest.raises(ValueError, match="unknown interupt"):
        read_story(path)


def test_only_tests_that_wait_for_a_lab_start_one() -> None:
    """The tests above have a story as well: none is to be played because of them."""
    reads, plays = (
        SimpleNamespace(callspec=SimpleNamespace(params={"story": story}), fixturenames=fixtures)
        for story, fixtures in ((STORIES[0], ["story"]), (STORIES[1], ["pool", "story"]))
    )
    assert selected([reads, plays, SimpleNamespace()]) == [STORIES[1]]


@for_each([story for story in STORIES if story.also])
def test_further_steps_are_allowed_on_hosts_of_the_lab(story: Story) -> None:
    assert {host for __, host in story.also} <= {*story.on, "one"}


@pytest.mark.parametrize(
    ("made", "needless"),
    [
        ("start@w1 reset@m1 reset@m2 reset@m2 renew@m3", ""),
        ("start@w1 start@w1", "start@w1"),
        ("reset@m3", "reset@m3"),
        ("reset@m1 reset@m1", "reset@m1"),
        ("reset@m2 reset@m2 reset@m2", "reset@m2"),
        ("renew@m1 renew@m2", "renew@m2"),
        ("restart@m1", "restart@m1"),
    ],
)
def test_a_step_on_another_host_or_once_too_often_is_needless(tmp_path: Path, made: str, needless: str) -> None:
    path = tmp_path / "scenario.yml"
    path.write_text("says: x\nprofile: current\nsteps: {start: [w1]}\nalso: {reset: [m1, m2, m2], renew: [one]}\n")
    left = read_story(path).needless(tuple(step.split("@")) for step in made.split())
    assert ["@".join(step) for step in left] == needless.split()


def test_further_steps_without_hosts_are_rejected(tmp_path: Path) -> None:
    path = tmp_path / "scenario.yml"
    path.write_text("says: x\nprofile: current\nalso: [kubelet_start]\n")
    with pytest.raises(ValueError, match="also names the hosts"):
        read_story(path)
