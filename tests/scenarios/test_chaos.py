"""Random faults whose repair is interrupted (docs/chaos.md), each on a lab of its own."""

from __future__ import annotations

import pytest

from chaos import run as chaos
from scenarios.pool import say
from scenarios.story import is_first_shard_of_all, plays_all

_EVERYDAY = (1, 2, 18)  # short ones, of both profiles
_OF_DEFECTS = (5, 8, 11, 20, 41, 48, 60, 65, 77, 84, 92, 119, 132)  # each has found one
_ALL = (*_EVERYDAY, *_OF_DEFECTS)

__test__ = is_first_shard_of_all() or not plays_all()


@pytest.mark.parametrize("seed", _ALL if plays_all() else _EVERYDAY)
def test_an_interrupted_repair_of_random_faults_loses_nothing(seed: int) -> None:
    say(f"chaos seed {seed}: started; follow it in tests/output/chaos-{seed}")
    outcome = chaos.played(seed)
    assert outcome.is_good, outcome.row()
