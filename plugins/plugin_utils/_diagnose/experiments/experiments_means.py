"""What the experiments say about a symptom. Pure."""

from __future__ import annotations

from collections.abc import Iterable

from ..._inspect.experiments.experiments import Attempt, Split
from ...model import Cluster, Finding
from ..common.clues import Clues, Part, means
from .narrowing import ENDPOINT, LIST, below, with_odd_endpoint
from .openings import for_lists, for_symptom

__all__ = ["clues_below"]


@means(10)
def _narrowed(symptom: Finding, cluster: Cluster) -> Clues:
    if symptom.code == ENDPOINT:
        return clues_below(cluster, (tried.split for tried in with_odd_endpoint(cluster)))
    lists = for_lists(cluster) if symptom.code in (LIST, "apiserver.not_ready") else ()
    return clues_below(cluster, (*lists, *for_symptom(symptom, cluster)))


def clues_below(cluster: Cluster, splits: Iterable[Split]) -> Clues:
    """Return what these experiments and those below them show.

    A part that fails while its peers work comes before one that fails with all of them, and then the smaller one first.
    """
    experiments = list(dict.fromkeys(below(cluster, splits)))
    smallest_first = experiments[::-1]
    by_size = sorted(smallest_first, key=lambda experiment: not experiment.working)
    unknown = (attempt for experiment in experiments for attempt in experiment.attempts if attempt.state == "unknown")
    return Clues(
        failing=tuple(_part(attempt) for experiment in by_size for attempt in experiment.failing),
        ruled_out=tuple(_part(attempt) for experiment in experiments for attempt in experiment.working),
        untried=(
            *(f"{attempt.name} {attempt.result}" for attempt in unknown),
            *(experiment.untried for experiment in experiments if experiment.untried),
        ),
    )


def _part(attempt: Attempt) -> Part:
    return Part(attempt.name, attempt.result, attempt.host, attempt.program)
