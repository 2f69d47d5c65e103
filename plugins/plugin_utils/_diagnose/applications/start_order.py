"""A StatefulSet whose first pod waits for a peer that OrderedReady creates only when the first is ready. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable

from ..._inspect.applications.applications import Applications, Pod, Workload
from .outage_blame import Failure

__all__ = ["WAY_OUT", "is_deadlocked", "says_that_it_waits", "waiting_for_peer"]

WAY_OUT = (
    "to start all pods together, delete the StatefulSet with --cascade=orphan, "
    "and create it again with podManagementPolicy: Parallel"
)
_STARTING = 60  # seconds for which a pod runs before it is said to wait


def is_deadlocked(pod: Pod, workload: Workload, failure: Failure, facts: Applications, now: int) -> bool:
    """Tell whether no pod is ready, and this one runs without a peer that it has had before.

    The claim of that peer shows that the peer has existed. A new template may keep the pod unready by itself.
    """
    peers_data = [claim.created for claim in map(facts.claims.get, workload.held_back_claims) if claim]
    started = [container.running_since for container in pod.containers if container.running_since]
    if workload.ready or pod.deleted or not peers_data or not started or max(started) > now - _STARTING:
        return False
    return not (failure.is_updated and failure.comes_with_template and min(peers_data) < failure.changed)


def _logs(pod: Pod, facts: Applications) -> list[list[str]]:
    """Return the last lines of each of the pod's containers that has any."""
    words = facts.nodes[pod.node].words if pod.node in facts.nodes else {}
    logs = (words.get(f"{pod.uid}/{container.name}", ()) for container in pod.containers)
    return [[line.text for line in log] for log in logs if log]


def _named_peer(lines: Iterable[str], workload: Workload) -> str:
    """Return a pod that is not created yet and that these lines name, or ""."""
    words = {word for line in lines for word in re.findall(r"[\w-]+", line)}
    return next((name for name in workload.held_back if name in words), "")


def says_that_it_waits(pod: Pod, workload: Workload, facts: Applications) -> bool:
    """Tell whether a container's newest line is about waiting for a pod that is not created because of this one.

    The name alone is not enough: a database that replays its log for minutes has logged its missing peers, too.
    """
    newest = (log[-1] for log in _logs(pod, facts))
    return bool(_named_peer((line for line in newest if "wait" in line.lower()), workload))


def waiting_for_peer(pod: Pod, workload: Workload, facts: Applications) -> str:
    """Say which pod is not created because of this one, or return "". Only the pod's log proves that it waits."""
    own = pod.name.partition("/")[2]
    if peer := _named_peer((line for log in _logs(pod, facts) for line in log), workload):
        return f"{own} waits for {peer}, which OrderedReady does not create until {own} is ready"
    if not any(map(facts.claims.get, workload.held_back_claims)):
        return ""
    peer = workload.held_back[0]
    return f"if {own} waits for {peer}, it waits for ever: OrderedReady does not create {peer} until {own} is ready"
