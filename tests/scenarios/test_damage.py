"""Damage that nobody chose: each control plane file in turn, random changes, and torn power cuts.

Only in make test-all, in its first shard, each on a lab of its own. Each series prints its figures for the manual.
See docs/development/testing.md.
"""

from __future__ import annotations

from collections import Counter

import pytest

from scenarios import applications, data_plane, edits, files, reboots, seeded, site_outages, torn_cuts
from scenarios.pool import say
from scenarios.recovery import ends_well
from scenarios.shards import is_first_shard_of_all

_SEEDS = (("current", 1, 3), ("current", 2, 3), ("current", 3, 1), ("legacy", 1, 3), ("legacy", 2, 1))

__test__ = is_first_shard_of_all()


def test_no_damaged_file_is_missed() -> None:
    cells = list(files.played("current"))
    say(f"damaged files: {dict(Counter(cell.result for cell in cells))}\n{files.table(cells)}")
    assert len(cells) > 120
    assert [cell for cell in cells if cell.result in ("missed", "failed")] == []


@pytest.mark.parametrize(("series", "repaired"), [(edits, 0.8), (data_plane, 0.7)], ids=["edits", "data plane"])
def test_random_changes_are_named_and_taken_back(series, repaired) -> None:
    outcomes = list(seeded.played(series.outcome_of, 1, range(1, series.COUNT + 1)))
    count, rows = seeded.totals(outcomes), "\n".join(each.row() for each in outcomes)
    say(f"{series.__name__}: {count}\n{rows}")
    assert count["broken"] >= series.COUNT / 2, rows
    assert count["called healthy"] == 0, rows
    assert count["named"] >= 0.9 * count["broken"], rows
    assert count["repaired"] >= repaired * count["broken"], rows


def test_reboots_are_predicted_and_survived() -> None:
    with reboots.series() as outcome_of:
        outcomes = list(seeded.played(outcome_of, 1, range(1, reboots.COUNT + 1), reboots.LABS))
    count, rows = seeded.totals(outcomes), "\n".join(outcome.row() for outcome in outcomes)
    say(f"{reboots.__name__}: {count}\n{rows}")
    assert count["not played"] == 0, rows
    assert count["broke"] >= reboots.COUNT / 2, rows
    assert count["predicted"] >= 0.9 * count["broke"], rows
    assert count["false alarms"] <= 1, rows
    assert count["survived"] >= 0.7 * count["broke"], rows


def test_the_shop_comes_back_without_harm() -> None:
    outcomes = list(applications.SERIES.played(1, range(1, applications.COUNT + 1)))
    count, rows = seeded.totals(outcomes), "\n".join(outcome.row() for outcome in outcomes)
    say(f"{applications.__name__}: {count}\n{rows}")
    assert count["broken"] == applications.COUNT, rows
    assert (count["called healthy"], count["second writer"], count["lost lines"]) == (0, 0, 0), rows
    assert count["named"] >= 18, rows
    assert count["serves again"] >= 15, rows


def test_the_outages_of_the_site_are_named_without_harm() -> None:
    outcomes = list(site_outages.SERIES.played(1, range(1, site_outages.COUNT + 1)))
    count, rows = seeded.totals(outcomes), "\n".join(outcome.row() for outcome in outcomes)
    say(f"{site_outages.__name__}: {count}\n{rows}")
    assert count["broken"] == site_outages.COUNT, rows
    assert (count["called healthy"], count["second primary"], count["lost orders"]) == (0, 0, 0), rows
    assert count["named"] >= 10, rows


@pytest.mark.parametrize(("profile", "seed", "masters"), _SEEDS)
def test_a_torn_power_cut_is_repaired_or_refused_by_name(profile: str, seed: int, masters: int) -> None:
    cut = torn_cuts.played(profile, seed, masters)
    assert ends_well(cut.result, cut.is_data_kept), cut.row()
