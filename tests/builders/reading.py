"""Make one follow-up read outside a run, on a cluster and findings that the test gives."""

from __future__ import annotations

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.evaluate import READS, Known, Scope
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Diagnosis

__all__ = ["read_once"]


def read_once(field, work, store, cluster, findings, purpose="diagnosis"):
    """Read and store what is due for that field, and return these items."""
    known = Known(store, Scope(purpose, {}, {}))
    vars(known).update(observed=cluster, cluster=cluster, diagnosis=Diagnosis(tuple(findings), (), (), ()))
    (read,) = (each for each in READS if each.field == field)
    if items := list(read.due(known)):
        read.make(work, known, items)
    return items
