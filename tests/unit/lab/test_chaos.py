"""What the seeds of tests/chaos choose, and that its observers can fail."""

from __future__ import annotations

import csv
import shutil
from pathlib import Path

import pytest
import yaml
from builders.work import planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from chaos import draw as drawing
from chaos import run as running
from chaos.draw import EVENTS, LEFT_OUT, draw
from chaos.events import Clock
from chaos.watch import Sample, quorum_of
from kr_lab.faults import Fault, Step, catalogue
from scenarios.results import append_row
from scenarios.story import ROOT


@pytest.fixture
def faults(monkeypatch: pytest.MonkeyPatch) -> list[Fault]:
    """The catalogue, read once."""
    read = catalogue()
    monkeypatch.setattr(drawing, "catalogue", lambda: read)
    return read


@pytest.mark.slow
def test_every_fault_and_every_event_is_drawn(faults: list[Fault]) -> None:
    draws = [draw(seed) for seed in range(1200)]
    assert {name for each in draws for name in each.faults} ^ {fault.name for fault in faults} == set(LEFT_OUT)
    assert {(each.profile, each.event) for each in draws} == {(p, e) for p in ("current", "legacy") for e in EVENTS}
    assert {len(each.faults) for each in draws} == {1, 2, 3, 4}


def test_a_new_fault_changes_only_the_draws_that_have_it(faults: list[Fault]) -> None:
    before = [draw(seed) for seed in range(100)]
    faults.insert(0, Fault("a.new_one", "", (), ()))
    assert [each for each in map(draw, range(100)) if each not in before and "a.new_one" not in each.faults] == []


def test_a_recorded_seed_keeps_its_faults(faults: list[Fault]) -> None:
    assert running.experiment(20).faults == ("etcd.wal_corrupted", "pki.admin_conf_missing") != draw(20).faults
    assert running.experiment(9001) == draw(9001)
    assert {name for each in running.recorded().values() for name in each} <= {fault.name for fault in faults}


@pytest.mark.parametrize(
    ("answers", "event", "verdict"),
    [
        ("aaaaaaaaaa", (), "kept"),
        ("aa--aaaaaa", (), "kept"),  # an election
        ("-------aaa", (), "kept"),  # the faults had stopped it
        ("aa------aa", (), "LOWERED"),
        ("--aa------", (), "LOWERED"),
        ("aa------aa", (8, 20), "kept"),
        ("aa------aa", (45, 50), "LOWERED"),
        ("a" * 20 + "------", (8, 20), "LOWERED"),
        ("-------bbb", (), "MADE"),
        ("bbbbbbbbbb", (), "kept"),  # a fault has made it
        ("eee-------", (), "kept"),  # a new, empty cluster was stopped
        ("aaeeeeeeaa", (), "LOWERED"),
        ("-------eee", (), "MADE"),
    ],
)
def test_the_quorum(answers: str, event: tuple[float, ...], verdict: str) -> None:
    meant = {"-": "", "e": "a, without the workload"}
    samples = [Sample(5 * number, meant.get(answer, answer)) for number, answer in enumerate(answers)]
    assert quorum_of(samples, "a", event) == verdict


def test_each_draw_has_something_to_repair_and_begins_with_what_needs_the_api(faults: list[Fault]) -> None:
    faults[:] = [
        Fault("a.off", "", (), (Step("power", "off", "nodes", ()),)),
        Fault("b.deleted", "", (), (Step("sh", "kubectl delete ns b", "nodes", ()),)),
        Fault("c.includes", "Nothing is broken: it is unusual.", (), (Step("fault", "b.deleted", "nodes", ()),)),
    ]
    drawn = {draw(seed).faults for seed in range(100)}
    assert ("c.includes",) not in drawn
    assert {each for each in drawn if len(each) == 3} == {("c.includes", "b.deleted", "a.off")}


def test_the_event_comes_at_its_moment_or_after_the_last_repair(tmp_path: Path) -> None:
    store, early, late = RunStore(tmp_path / "tmp/run/kuberevive"), Clock(tmp_path, 0), Clock(tmp_path, 3600)
    assert not early.is_time()
    store.put_lock(1, 2)
    with store.running(planned("swap_off", {}, "w1")):
        assert (early.is_time(), early.when, late.is_time()) == (True, "at 0 s, in `swap_off`", False)
    (play,) = yaml.safe_load((ROOT / "playbooks/verify.yml").read_text())
    (tmp_path / "output.txt").write_text(f"PLAY [{play['name']}] ***")
    assert (late.is_time(), late.when) == (True, "after the last repair")


def test_an_outcome_is_added_below_the_columns_of_the_table(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    table = Path(shutil.copy(running._TABLE, tmp_path))
    monkeypatch.setattr(running, "_TABLE", table)
    before = running.recorded()
    drawn = drawing.Draw(9001, "current", ("host.swap_on", "host.clock_wrong"), "reboot", "m2", 1.0)
    outcome = running.Outcome(
        drawn, ("host.swap_on",), "at 1.0 s", (), "refused", ("a.b@m2",), None, True, "kept", "ab"
    )
    append_row(table, outcome.row())
    assert running.recorded() == {**before, 9001: drawn.faults}
    with table.open(encoding="utf-8", newline="") as text:
        last = list(csv.DictReader(text))[-1]
    assert last == outcome.row()
    assert (last["faults"], last["data"]) == ("host.swap_on (partly), host.clock_wrong", "not readable")
