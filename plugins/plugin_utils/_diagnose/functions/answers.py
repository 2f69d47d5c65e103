"""Decide which failed questions from pods are the cluster's fault."""

from __future__ import annotations

from ..._inspect.functions.questions import Question
from ...model import Cluster, once

__all__ = ["failed_questions"]


@once
def failed_questions(cluster: Cluster) -> tuple[Question, ...]:
    """Return the failed questions that nothing excuses."""
    return tuple(each for asked in cluster.asked.values() for each in asked.questions if each.has_failed)
