"""Ask the nodes what a consent would cover, and whether they would refuse the repair in spite of it."""

from __future__ import annotations

from collections.abc import Sequence

from ..precheck import Obstacles, obstacles, without_unshown_pods
from .read import ClusterRead, Known, Reader

__all__: list[str] = []

_ASKED = "prechecked"  # the note of the questions that the stored prechecks belong to


def _replacing(known: Known) -> list[str]:
    """Return the steps that replace pods, and whose consent only covers those that its question has listed."""
    return [step.id for step in known.diagnosis.steps if step.bound_consent and "replaces" in step.args]


def _covering(work: Reader, known: Known, steps: Sequence[str]) -> dict[str, frozenset[str]]:
    return without_unshown_pods(work, known.diagnosis, known.cluster)[1].bound


def _questions(known: Known) -> list[object]:
    """Return what the operator will be asked, unless it was checked and no step has run since."""
    if not known.scope.is_shown:
        return []
    asking = {(no.kind, no.host, no.bound_consent) for no in known.diagnosis.refusals if no.consent}
    questions = asking, known.cluster.attempts
    return [questions] if asking and questions != known.store.note(_ASKED) else []


def _obstacles(work: Reader, known: Known, questions: Sequence[object]) -> Obstacles:
    found = obstacles(work, known.diagnosis, known.cluster)
    known.store.put_note(_ASKED, questions[0])
    return found


ClusterRead("bound", 110, "the pods that a consent covers", _replacing, _covering, is_kept=False).register()
ClusterRead("prechecks", 120, "the obstacles to the repairs that need consent", _questions, _obstacles).register()
