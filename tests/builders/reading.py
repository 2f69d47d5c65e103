"""Make one follow-up read outside a run, on a cluster and findings that the test gives."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible.errors import AnsibleConnectionFailure

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.evaluate import READS, Known, Scope
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Diagnosis

__all__ = ["each_failure", "read_on_nodes", "read_once"]


def read_once(field, work, store, cluster, findings, purpose="diagnosis"):
    """Read and store what is due for that field, and return these items."""
    known = Known(store, Scope(purpose, {}, {}))
    vars(known).update(observed=cluster, cluster=cluster, diagnosis=Diagnosis(tuple(findings), (), (), ()))
    (read,) = (each for each in READS if each.field == field)
    if items := list(read.due(known)):
        read.make(work, known, items)
    return items


def read_on_nodes(field, work, store, cluster):
    """Return the cluster after a read whose result is a field of Node."""
    for node in cluster.nodes:
        store.put_node(node)
    read_once(field, work, store, cluster, ())
    return replace(cluster, nodes=tuple(store.node(node.name) for node in cluster.nodes))


def _lose_connection(*asked):
    raise AnsibleConnectionFailure("the connection was lost")


# How a script can fail -> the answers of builders.work.Work, and what the reason has to say.
FAILURES = {
    "lost": (_lose_connection, "the connection was lost"),
    "late": (lambda *asked: "@late did not finish within 40 s: curl\n@rc 143\n", "did not finish within 40 s"),
    "late at its end": (lambda *asked: "@late did not finish within 40 s: sh\n@done\n", "did not finish within 40 s"),
    "cut off": (lambda *asked: "half a li", "the answer was incomplete"),
    "refused": (lambda *asked: "@refused no_curl there is no curl on this node\n", "there is no curl"),
}
each_failure = pytest.mark.parametrize(("failure", "reason"), FAILURES.values(), ids=FAILURES)
