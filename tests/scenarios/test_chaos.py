"""Random faults whose repair is interrupted, each on a lab of its own.

Only in make test-all. See docs/development/testing.md.
"""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor

import pytest

from chaos import run as chaos
from scenarios.pool import labs_at_once, say
from scenarios.shards import is_first_shard_of_all

_OF_DEFECTS = (5, 8, 11, 20, 41, 48, 60, 65, 77, 84, 92, 103, 119, 126, 127, 132, 166, 178)  # each has found one
_ALL = (1, 2, 18, *_OF_DEFECTS)

__test__ = is_first_shard_of_all()


def _played(seed: int) -> chaos.Outcome:
    say(f"chaos seed {seed}: started; follow it in tests/output/chaos-{seed}")
    return chaos.played(seed)


@pytest.fixture(scope="module")
def outcomes(request: pytest.FixtureRequest) -> Iterator[dict[int, Future[chaos.Outcome]]]:
    """Of the selected seeds, which are played side by side."""
    tests = (item for item in request.session.items if item.path == request.path and isinstance(item, pytest.Function))
    seeds = [int(test.callspec.id) for test in tests]
    labs = ThreadPoolExecutor(labs_at_once())
    yield {seed: labs.submit(_played, seed) for seed in seeds}
    labs.shutdown(cancel_futures=True)


@pytest.mark.parametrize("seed", _ALL)
def test_an_interrupted_repair_of_random_faults_loses_nothing(
    outcomes: dict[int, Future[chaos.Outcome]], seed: int
) -> None:
    outcome = outcomes[seed].result()
    assert outcome.is_good, outcome.row()
