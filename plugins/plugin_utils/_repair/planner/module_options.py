"""What a repair's module answers before any step, because of the things that its options name. Pure."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

from ...model import Cluster, Diagnosis, Refusal, Step
from ..registry import Refuse, StepKind

__all__ = ["answer_to_options"]


def answer_to_options(
    kind: StepKind, host: str, cluster: Cluster, diagnosis: Diagnosis, task_hosts: Collection[str]
) -> dict[str, Any]:
    """Return the task's result if an option is wrong or leaves nothing to do on the host; else an empty dictionary."""
    node = cluster.node(host)
    for option in kind.options.values():
        if option.examine is None or not cluster.settings.get(option.variable) or not node.reachable:
            continue
        try:
            why_idle = option.examine(node, cluster)
        except Refuse as no:
            return {"failed": True, "msg": f"refused: {no.reason}"}
        if why_idle:
            return {"msg": f"nothing to do: {why_idle}"}
        if option.is_of_cluster:
            return _if_elsewhere(kind, host, diagnosis, task_hosts)
    return {}


def _if_elsewhere(kind: StepKind, host: str, diagnosis: Diagnosis, task_hosts: Collection[str]) -> dict[str, Any]:
    """Answer for a host that does not make the cluster's repair. Fail if no host of the task makes it."""
    planned: tuple[Step | Refusal, ...] = (*diagnosis.steps, *diagnosis.refusals)
    hosts = [each.host for each in planned if each.kind == kind.kind]
    if host in hosts:
        return {}
    if not hosts:
        return {"failed": True, "msg": "refused: no finding calls for this repair: see what diagnose.yml reports"}
    if hosts[0] in task_hosts:
        return {"msg": f"nothing to do here: {hosts[0]} makes this repair for the cluster"}
    advice = "run the task on all control plane nodes, without run_once"
    return {"failed": True, "msg": f"refused: {hosts[0]} makes this repair for the cluster: {advice}"}
