"""Give a second turn to the repairs of kubelets that the gate puts off until an API server answers. Pure.

Kubelets are repaired before API servers. So the pods of a running kubelet often cannot be tested in its own phase,
although the same run brings an API server back afterwards.
"""

from __future__ import annotations

from collections.abc import Collection

from ....model import Cluster, Diagnosis, Step
from ...registry import KINDS
from .gate import CONSENT
from .maintenance import END_MAINTENANCE

__all__ = ["PUT_OFF", "put_off_hosts", "second_turn"]

# What the option `phases` of judge calls that turn.
PUT_OFF = "put_off"


def put_off_hosts(diagnosis: Diagnosis) -> set[str]:
    """Return the hosts with a question that an API server may make needless, or with a configuration to fetch."""
    waiting = (no for no in diagnosis.refusals if no.later)
    hosts = {no.host for no in waiting if no.consent in (CONSENT, END_MAINTENANCE) or no.kind == "kubelet_config"}
    return hosts | {step.host for step in diagnosis.steps if step.args.get("is_provisional")}


def second_turn(diagnosis: Diagnosis, cluster: Cluster, hosts: Collection[str]) -> list[Step]:
    """Return the untried steps of the kubelets' phase on these hosts, and the starts that must follow them."""
    own = [step for step in diagnosis.steps if step.phase == "kubelet" and step.host in hosts]
    untried = [
        step for step in own if (step.kind, step.host) not in cluster.attempts or step.args.get("ends_provisional")
    ]
    following = {(KINDS[step.kind].then, step.host) for step in untried}
    return [step for step in own if step in untried or (step.kind, step.host) in following]
