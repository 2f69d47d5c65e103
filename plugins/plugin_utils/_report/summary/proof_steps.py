"""What the operator can do if no pod has proven that new pods start, or that the network of a node works. Pure."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from ..._diagnose.common.log_lines import tidy
from ..._diagnose.workloads.answers import answers_of
from ..._run import rerun
from ...model import Cluster, Outcome
from ..node_ranges import NodeNames

__all__ = ["way_to_prove"]

_CANARIES = "the pods with the label app=kuberevive-canary in kube-system"
_SWITCH = "kuberevive_canary_pods"


def way_to_prove(
    unproven: Sequence[Outcome], cluster: Cluster, names: NodeNames, again: Collection[str]
) -> tuple[str, tuple[str, ...]] | None:
    """Return a sentence and a command for the first of these outcomes, or None if it is about something else."""
    first = unproven[0]
    if first.code not in ("node.canary_failed", "node.pod_network_broken"):
        return None
    canary = cluster.pod_canaries.get(first.host)
    if canary and canary.untried:
        text = f"The test pod on {first.host} has no result: {tidy(canary.untried).rstrip('.')}."
        text += f" Remove that reason, so that {_CANARIES} can run"
        if all(each.code == "node.canary_failed" for each in unproven):
            text += f", or go without this proof with -e {_SWITCH}=false"
        return f"{text}. Then run:", tuple(again)
    maybe_forbidden = [
        q for each in answers_of(cluster, first.host) if each.proof.may_be_forbidden for q in each.requests
    ]
    hosts = names.short(list(dict.fromkeys(each.host for each in unproven if each.code == first.code)))
    text = f"Network policies may forbid the test requests of the pods on {hosts}, so their network is not proven."
    if canary and (maybe_forbidden or canary.has_policies):
        policy = next((f" ({each.policy})" for each in maybe_forbidden if each.is_of_canary), "")
        text += f" Let {_CANARIES} reach each other, the API server and DNS{policy}. Then run:"
        return text, tuple(again)
    if not maybe_forbidden:
        return None
    text += " Send them from test pods in kube-system instead, with a diagnosis with --tags canary, or with a recovery:"
    return text, rerun.with_values(again, {_SWITCH: "true"}) if _SWITCH in " ".join(again) else tuple(again)
