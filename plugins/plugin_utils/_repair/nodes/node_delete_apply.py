"""Deletes Node objects of machines that will not come back, also from the ClusterStatus of kubeadm up to 1.21."""

from __future__ import annotations

from collections.abc import Collection, Iterator

import yaml

from ...model import Step
from ..fencing.taints import taint_nodes
from ..rbac.kubeadm_stored import edit_stored
from ..step_report import StepResult
from ..work import Work
from .nodes_plan import DeleteArgs

__all__ = ["apply", "without"]


def apply(work: Work, step: Step[DeleteArgs]) -> Iterator[StepResult]:
    """Delete the Node objects and their entries in ClusterStatus, whose etcd members kubeadm join would query."""
    names = step.args["nodes"]
    # A deleted Node has no taint, so its volumes would stay attached for minutes.
    yield from taint_nodes(work, step)
    for name, renewed in names.items():
        answer = work.pipe("node_delete.sh", {**step.args, "node": name, "renewed": renewed})
        yield work.outcome(answer, step.title)
    args = {**step.args, "why": f": its ClusterStatus no longer has {', '.join(names)}"}
    yield edit_stored(work, args, step.title, "ClusterStatus", lambda text: without(names, text))


def without(names: Collection[str], status: str) -> str:
    """Return the ClusterStatus without these nodes, or "" if it is unreadable, unchanged or would be empty."""
    try:
        data = yaml.safe_load(status)
        known = dict(data["apiEndpoints"])
    except (yaml.YAMLError, TypeError, KeyError, ValueError):
        return ""
    left = {name: each for name, each in known.items() if name not in names}
    return yaml.safe_dump({**data, "apiEndpoints": left}) if left and left != known else ""
