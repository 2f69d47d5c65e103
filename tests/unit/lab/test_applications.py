"""What the operator of the shop's outages allows, and how they are counted."""

import re
from pathlib import Path

import pytest

from scenarios import applications
from scenarios.outage_series import is_named, true_consents
from scenarios.outages import OUTAGES
from scenarios.runs import Run


@pytest.mark.parametrize(
    ("consent", "off", "is_gone", "is_given"),
    [
        ("node.is_off=w2", ["w2"], False, True),
        ("node.is_off=w2", [], False, False),
        ("node.is_off=w1", ["w2"], False, False),
        ("node.free_pods=w2 node.is_off=w2", [], False, False),
        ("node.free_pods=w2", [], False, True),
        ("host.gone=w2", ["w2"], False, False),
        ("host.gone=w2", ["w2"], True, True),
        ("etcd.start_empty", [], False, False),
    ],
)
def test_only_true_consents_are_given(consent, off, is_gone, is_given) -> None:
    run = Run(2, "", Path(), {"refused": [{"consent": consent, "bound_consent": "yes@w2:1"}], "done": []})
    assert true_consents(run, off, is_gone) == (("yes@w2:1",) if is_given else ())


def test_a_cause_is_named_only_by_all_of_its_words() -> None:
    finding = {"code": "a.b", "host": "w2", "summary": "A layer is damaged", "evidence": ["shop:1"]}
    assert is_named(finding, ("w2", "LAYER", "shop:1"))
    assert not is_named(finding, ("w1", "layer"))
    assert not is_named(None, ("w2",))


def test_the_first_try_counts(monkeypatch, tmp_path) -> None:
    table = tmp_path / "applications.csv"
    head = applications.SERIES.table.read_text().splitlines()[0]
    rows = ("2,1,c,9,True,False,True,True,False,0,,,,", "1,1,c,9,True,True,False,False,False,3,,,,")
    table.write_text("\n".join((head, *rows, "1,1,d,9,True,False,True,True,False,0,,,,")))
    monkeypatch.setattr(applications.SERIES, "table", table)
    assert applications.SERIES.first_tries(1) == {
        1: applications.Outcome(1, "", True, called_healthy=True, lost_lines=3)
    }


def test_each_outage_has_a_report_of_its_own() -> None:
    reports = {report for _, report in OUTAGES}
    assert len(reports) == 20
    assert all(re.fullmatch(r"[\w-]+/[\w-]+/(issues|pull)/\d+", report) for report in reports)
