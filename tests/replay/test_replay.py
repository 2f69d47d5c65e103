"""The recorded facts of each scenario give the findings, causes, plan and first screen that stand beside them."""

from __future__ import annotations

import difflib
from pathlib import Path

import pytest
from builders.report_commands import unanswered_questions
from builders.report_schema import checked_report

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.offline import report_of_archive
from scenarios.recording import RECORDINGS, described, expected_of, facts_of
from scenarios.story import Story, all_stories

RECORDED = [story for story in all_stories() if facts_of(story).exists()]


@pytest.mark.parametrize("story", RECORDED, ids=lambda story: story.name)
def test_replay(story: Story, tmp_path: Path) -> None:
    report = report_of_archive(facts_of(story))
    expected, today = expected_of(story).read_text(encoding="utf-8"), described(report)
    if today != expected:
        name = expected_of(story).name
        diff = difflib.unified_diff(expected.splitlines(), today.splitlines(), name, "today", n=1, lineterm="")
        pytest.fail("\n".join([*diff, "If this change is right, `make expected` keeps it."]), pytrace=False)
    # `make expected` cannot overrule these: they are the scenario's own.
    roots = story.placed((each.code, each.host) for each in report.diagnosis.findings if not each.cause)
    assert roots == story.finds
    saved = checked_report(Path(report.save(tmp_path)))
    assert unanswered_questions(saved, report.cluster) == []


def test_each_file_belongs_to_a_recorded_scenario() -> None:
    own = {path for story in RECORDED for path in (facts_of(story), expected_of(story))}
    assert set(RECORDINGS.iterdir()) == own != set()
