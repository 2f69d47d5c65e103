"""The command that a finding leaves to the operator works as it is printed."""

from __future__ import annotations

import pytest

from scenarios.nodes import ask
from scenarios.runs import play, report_of
from scenarios.story import Story


@pytest.mark.last
@pytest.mark.only.with_args(lambda story: story.typed)
def test_the_commands_of_the_report_end_their_findings(story: Story) -> None:
    findings = [finding for finding in report_of(story, "converge-2")["findings"] if finding["code"] in story.typed]
    left = {(finding["code"], finding["host"]) for finding in findings}
    assert left == {(code, host) for code, host in story.finds if code in story.typed}
    foreseen = play(story, "check-reboot", "before-typing")
    assert (foreseen.rc, left - foreseen.findings) == (2, set()), foreseen.text
    assert [no for no in foreseen.report["refused"] if no["consent"]] == [], "no other remedy is offered"
    for finding in findings:
        lead = f"on {finding['host']}: "
        (command,) = (line.removeprefix(lead) for line in finding["evidence"] if line.startswith(lead))
        ask(story, finding["host"], command)
    run = play(story, story.playbook, "after-typing")
    assert (run.rc, set(run.findings)) == (0, set()), run.text
    for code, host in left:
        ask(story, host, story.typed[code])
