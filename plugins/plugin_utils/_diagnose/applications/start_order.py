"""A StatefulSet whose first pod waits for a peer that OrderedReady creates only when the first is ready. Pure."""

from __future__ import annotations

import re

from ..._inspect.applications.applications import Applications, Pod, Workload
from .outage_blame import Failure

__all__ = ["WAY_OUT", "is_deadlocked", "logged_peer", "waiting_for_peer"]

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


def logged_peer(pod: Pod, workload: Workload, facts: Applications) -> str:
    """Return a pod that is not created because of this one and that its log names, or ""."""
    runs = facts.nodes.get(pod.node)
    lines = (line for each in pod.containers for line in (runs.words.get(f"{pod.uid}/{each.name}", ()) if runs else ()))
    words = {word for line in lines for word in re.findall(r"[\w-]+", line.text)}
    return next((name for name in workload.held_back if name in words), "")


def waiting_for_peer(pod: Pod, workload: Workload, facts: Applications) -> str:
    """Say which pod is not created because of this one, or return "". Only the pod's log proves that it waits."""
    own = pod.name.partition("/")[2]
    if peer := logged_peer(pod, workload, facts):
        return f"{own} waits for {peer}, which OrderedReady does not create until {own} is ready"
    if not any(map(facts.claims.get, workload.held_back_claims)):
        return ""
    peer = workload.held_back[0]
    return f"if {own} waits for {peer}, it waits for ever: OrderedReady does not create {peer} until {own} is ready"
