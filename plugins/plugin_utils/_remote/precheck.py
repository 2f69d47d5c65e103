"""Before the operator is asked for a consent, asks the node whether the repair could run. Changes nothing there."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from ansible.errors import AnsibleError

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.step_base import StepBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.plan import if_allowed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.registry import KINDS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Judgement, Step

__all__ = ["Obstacles", "obstacles", "with_obstacles"]

_MOST = 10  # nodes are asked one after the other; for any others, the consent is asked for as planned
_LIMIT = 30  # seconds

Obstacles = Mapping[tuple[str, str], str]  # host and consent -> why the node would refuse the repair in spite of it


def obstacles(work: StepBase, judgement: Judgement, cluster: Cluster) -> Obstacles:
    """Of the repairs that only lack a consent, and have a precheck."""
    asking = [each for each in judgement.refusals if each.consent and KINDS[each.kind].precheck]
    found = {}
    for refusal in [each for each in asking if not cluster.node(each.host).outside][:_MOST]:
        step = if_allowed(refusal, cluster, judgement.findings)
        if step is not None and (why := _refused(work, step)):
            found[refusal.host, refusal.consent] = why
    return found


def with_obstacles(judgement: Judgement, found: Obstacles) -> Judgement:
    """Their refusals name the obstacle and ask for nothing. So do those of the node's other repairs that depend on them."""
    refusals = (
        replace(each, reason=why, consent="", diff=()) if (why := found.get((each.host, each.consent))) else each
        for each in judgement.refusals
    )
    return replace(judgement, refusals=tuple(refusals))


def _refused(work: StepBase, step: Step) -> str:
    """Empty also if the node does not answer: that is no reason to keep a repair from the operator."""
    kind = KINDS[step.kind]
    host = str(step.args[kind.precheck_at]) if kind.precheck_at else step.host
    args = {**step.args, "precheck": True, "ca_key": ""}  # without the key, no administrator's certificate is signed
    try:
        answer = work.pipe(kind.precheck, args, _LIMIT, at=host)
    except AnsibleError:
        return ""
    return answer.refused[1] if answer.refused and not answer.late else ""
