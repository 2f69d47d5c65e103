"""The choices that the operator has about a refused repair. Pure."""

from __future__ import annotations

from collections.abc import Sequence

from ..model import Choice, Cluster, Refusal
from .binding import to_give
from .consents import meaning, names_in

__all__ = ["NOTHING", "choices_for"]

NOTHING = "do nothing"


def choices_for(refusals: Sequence[Refusal], cluster: Cluster) -> list[Choice]:
    """Return the choices about refusals that share their consent, or none if the operator has nothing to choose."""
    names = list(dict.fromkeys(name for each in refusals for name in names_in(to_give(each))))
    if not names:
        return []
    proposed = Choice("; ".join(map(meaning, names)), is_proposed=True, consent=" ".join(names))
    return [proposed, Choice(NOTHING, leaves=("the problem stays",))]
