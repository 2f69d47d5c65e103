"""What the operator allows in the outages of the shop and the site, and how they are judged and counted."""

import contextlib
import re
from dataclasses import fields, replace
from pathlib import Path
from types import SimpleNamespace

import pytest

from kr_lab.orders import Verdict
from scenarios import applications, site_outages, site_reports
from scenarios.outage_series import is_named, true_consents
from scenarios.outages import OUTAGES
from scenarios.runs import Run
from scenarios.site_outages import SERIES, Outcome, State
from scenarios.site_reports import SiteOutage

WORKING = State(Verdict((), 9, 0, ("w1",), ("w2",), ()), has_damage=False)
DAMAGED = State(WORKING.verdict, has_damage=True)
DOWN = State(replace(WORKING.verdict, down=("no answer",)), has_damage=False)
FINDING = {"code": "a.b", "host": "w1", "summary": "the cause", "evidence": []}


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


def _outcome(monkeypatch, folder: Path, states: tuple[State, ...], exit_codes: tuple[int, int]) -> Outcome:
    """Judge an outage with these states before the diagnosis, after it, and after the recovery."""
    diagnosis, recovery = (Run(code, "", folder, {"findings": [FINDING] if code else []}) for code in exit_codes)
    later = iter(states[1:])
    monkeypatch.setattr(site_outages, "steady_load", contextlib.nullcontext)
    monkeypatch.setattr(site_outages, "diagnosed", lambda *_: diagnosis)
    monkeypatch.setattr(site_outages, "recovered", lambda *_: ([recovery], ""))
    monkeypatch.setattr(site_outages, "_state_of", lambda *_: next(later))
    monkeypatch.setattr(site_outages.Story, "out", folder)
    injected = (SimpleNamespace(lab=None), SiteOutage("", ("the cause",)), "", states[0])
    return SERIES.outcome_of(site_outages.Story("", "", ""), 1, injected)


@pytest.mark.parametrize(
    ("states", "exit_codes", "counted"),
    [
        ((DOWN, DOWN, DOWN), (2, 2), {"broken", "orders stopped", "named"}),
        ((DOWN, DOWN, DOWN), (2, 0), {"broken", "orders stopped", "named", "called healthy"}),
        ((DOWN, DOWN, WORKING), (0, 0), {"broken", "orders stopped", "called healthy", "takes orders", "repaired"}),
        ((DAMAGED, DAMAGED, DAMAGED), (2, 0), {"broken", "named", "damage missed", "takes orders"}),
        ((DOWN, WORKING, WORKING), (2, 0), {"takes orders"}),
        ((DOWN, WORKING, WORKING), (0, 0), {"takes orders"}),
    ],
)
def test_the_product_is_judged_by_what_the_test_sees(monkeypatch, tmp_path, states, exit_codes, counted) -> None:
    counts = _outcome(monkeypatch, tmp_path, states, exit_codes).counts()
    assert {what for what, is_so in counts.items() if is_so} == counted


@pytest.mark.parametrize(
    ("before", "after", "is_counted"), [(0, 0, False), (0, 1, True), (3, 3, False), (3, 4, True), (None, 1, True)]
)
def test_lost_orders_count_unless_they_were_seen_before_the_recovery(before, after, is_counted) -> None:
    assert Outcome(1, "", True, lost_before=before, lost_orders=after).counts()["lost orders"] is is_counted


def test_an_outcome_is_read_as_it_was_recorded(monkeypatch, tmp_path) -> None:
    table = tmp_path / "site.csv"
    head = SERIES.table.read_text().splitlines()[0]
    assert set(head.split(",")) == {"seed", "commit", "seconds", "report", *(field.name for field in fields(Outcome))}
    table.write_text(f"{head}\n")
    first = Outcome(2, "None", True, 'a "b", c', named=True, lost_before=None, lost_orders=4)
    monkeypatch.setattr(SERIES, "table", table)
    monkeypatch.setattr(SERIES, "played", lambda *_: [first, Outcome(2, "", True)])
    monkeypatch.setattr("subprocess.check_output", lambda *_, **__: "commit")
    SERIES.record(1, [2, 2])
    assert SERIES.first_tries(1) == {2: first}


def test_each_outage_of_the_site_has_a_report_of_its_own() -> None:
    reports = {report for _, report in site_reports.OUTAGES}
    assert len(reports) == 12
    assert all(re.fullmatch(r"(cloudnative-pg|metallb|rancher)/[\w-]+/issues/\d+", report) for report in reports)
