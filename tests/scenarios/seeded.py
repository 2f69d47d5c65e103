"""Plays a series of changes that a seed draws, and counts how many are named and repaired."""

from __future__ import annotations

import argparse
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

__all__ = ["Outcome", "main", "played", "totals"]


@dataclass(frozen=True)
class Outcome:
    """What became of one change."""

    number: int
    where: str
    how: str
    is_broken: bool
    first: str = ""  # finding of the diagnosis
    is_called_healthy: bool = False
    is_named: bool = False  # by the first finding
    is_repaired: bool = False  # exit code 0, the cluster works, and the data is kept

    def row(self) -> str:
        """Return the outcome as a row for a terminal."""
        said = ("called HEALTHY" if self.is_called_healthy else "named" if self.is_named else "NOT named",)
        said += ("repaired" if self.is_repaired else "NOT repaired",)
        result = f"{', '.join(said)}\n     {self.first}" if self.is_broken else "harmless"
        return f"{self.number:2} {self.where}, {self.how}: {result}"


def played(
    outcome_of: Callable[[int, int], Outcome], seed: int, numbers: Sequence[int], labs: int = 3
) -> Iterator[Outcome]:
    """Yield the outcomes of these changes, which are played on several labs at once."""
    with ThreadPoolExecutor(labs) as pool:
        yield from pool.map(lambda number: outcome_of(seed, number), numbers)


def totals(outcomes: Sequence[Outcome]) -> dict[str, int]:
    """Count the outcomes. All counts but the first are of the changes that broke something."""
    broken = [each for each in outcomes if each.is_broken]
    return {
        "changes": len(outcomes),
        "broken": len(broken),
        "called healthy": sum(each.is_called_healthy for each in broken),
        "named": sum(each.is_named for each in broken),
        "repaired": sum(each.is_repaired for each in broken),
    }


def main(outcome_of: Callable[[int, int], Outcome], changes: int, description: str) -> None:
    """Play the changes that the command line names, or all, and print their rows and totals."""
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("numbers", nargs="*", type=int, default=range(1, changes + 1))
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--labs", type=int, default=3, help="how many run at once")
    given = parser.parse_args()
    outcomes = []
    for outcome in played(outcome_of, given.seed, given.numbers, given.labs):
        print(outcome.row(), flush=True)
        outcomes.append(outcome)
    print(", ".join(f"{count} {what}" for what, count in totals(outcomes).items()))
