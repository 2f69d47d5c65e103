"""Each archive in tests/fixtures/evidence opens whole, and gives the findings in the file beside it."""

from __future__ import annotations

import re

import pytest
from builders.evidence import FIXTURES, findings_in

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.offline import report_of_archive
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.evidence_archive import read_archive


@pytest.mark.parametrize("name", sorted(path.stem for path in FIXTURES.glob("*.txt")))
def test_an_archive_gives_its_findings(name):
    archive = FIXTURES / f"{name}.tar.gz"
    states = (state for node in read_archive(archive).cluster.hosts for state in node.sections.values())
    assert [state for state in states if "in the archive" in state] == []
    assert findings_in(archive) == (FIXTURES / f"{name}.txt").read_text(encoding="utf-8")


@pytest.mark.parametrize("name", ["local-route", "saved-by-1.3.0"])
def test_the_facts_that_an_archive_lacks_are_not_called_by_their_names_in_the_code(name):
    archive = FIXTURES / f"{name}.tar.gz"
    reasons = {
        each.host: each.why for each in report_of_archive(archive).diagnosis.unproven if each.code == "read.facts"
    }
    assert reasons.keys() == read_archive(archive).lacking.keys() != set()
    assert [why for why in reasons.values() if re.search(r"\w[._]\w", why)] == []
