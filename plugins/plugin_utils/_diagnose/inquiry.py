"""Choose the symptoms that no check explains, and collect what the general means say about each. Pure."""

from __future__ import annotations

import importlib
from collections.abc import Iterable
from functools import cache
from pathlib import Path

from ..model import Cluster, Finding, once
from .addons.faults import fault_of
from .common.clues import MEANS, SYMPTOM_CODES, Clues, Means, joined
from .edits.components import COMPONENTS_OF
from .edits.failure import failure_of

__all__ = ["clues_of", "load_means", "symptoms"]


@cache
def load_means() -> None:
    """Import every file of means."""
    for path in sorted(Path(__file__).parent.glob("*/*_means.py")):
        importlib.import_module(f"{__package__}.{path.parent.name}.{path.stem}")


def symptoms(findings: Iterable[Finding], cluster: Cluster) -> list[Finding]:
    """Return the findings that say that the cluster or an application fails, and of which no cause is known."""
    if cluster.asks_next_boot or cluster.predicted:
        return []
    roots = (finding for finding in findings if finding.code in SYMPTOM_CODES and not finding.cause)
    return [root for root in roots if (root.severity == "critical" or root.object) and not _names_cause(root, cluster)]


def _names_cause(finding: Finding, cluster: Cluster) -> bool:
    """Tell whether the finding itself has the line or the object at fault."""
    components = COMPONENTS_OF.get(finding.code, ())
    failures = (failure_of(cluster, cluster.node(finding.host), name) for name in components)
    if any(failure and failure.is_own and (failure.rule or failure.places) for failure in failures):
        return True
    fault = fault_of(finding, cluster)
    return fault is not None and fault.cause is not None


@once
def clues_of(cluster: Cluster, symptom: Finding) -> Clues:
    """Return what all means say about the symptom."""
    load_means()
    return joined(_ask(function, symptom, cluster) for __, function in MEANS)


def _ask(function: Means, symptom: Finding, cluster: Cluster) -> Clues:
    try:
        return function(symptom, cluster)
    except Exception as error:  # one mistake must not hide the other clues
        name = function.__module__.rpartition(".")[2]
        return Clues(untried=(f"{name} itself failed: {type(error).__name__}: {error}",))
