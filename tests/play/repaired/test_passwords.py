"""What applications print stays on their node, except for the causes of their failures."""

from __future__ import annotations

import json

import pytest

from scenarios.leaks import PRINTED_BY_APPLICATIONS, written_texts
from scenarios.runs import play, report_of
from scenarios.story import Story

pytestmark = pytest.mark.only.with_args(lambda story: {"fault": "workload.logs_passwords"} in story.breaks)


def test_no_report_page_or_evidence_has_a_password_or_the_line_of_another_team(story: Story) -> None:
    play(story, "evidence", "evidence")  # the logs of all nodes; a kubelet repeats the output of probes and hooks
    texts = dict(written_texts(story.out))
    for ending in ("report.json", "report.md", "report.html", "output.txt", "w1/facts.json", "w1/kubelet.log"):
        assert any(name.endswith(ending) for name in texts), ending
    leaks = [(name, word) for name, text in texts.items() for word in PRINTED_BY_APPLICATIONS if word in text]
    assert leaks == []


def test_the_causes_and_the_command_for_the_whole_line_are_reported(story: Story) -> None:
    findings = {finding["object"]: finding for finding in report_of(story, "converge-1")["findings"]}
    database = findings["deployment/erp/pg"]
    assert database["summary"].endswith('FATAL: lock file "postmaster.pid" is empty')
    assert "kubectl -n erp logs pg-" in json.dumps(database["evidence"])
    assert findings["deployment/erp/report"]["summary"].endswith("no such file /data/x")


def test_the_lines_with_passwords_were_read(story: Story) -> None:
    facts = (text for name, text in written_texts(story.out) if name.endswith("cluster.json"))
    assert any(text.count("error: could not start with blanked") >= 6 for text in facts)
