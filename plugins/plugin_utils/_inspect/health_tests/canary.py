"""How far a canary pod got on a node."""

from __future__ import annotations

from dataclasses import dataclass

__all__ = ["PodCanary"]


@dataclass(frozen=True)
class PodCanary:
    """The result of a canary pod. At most one of untried, not_started and unreached is set; none on success."""

    # Why there is no result.
    untried: str = ""
    # What the pod lacked, with its latest warning.
    not_started: str = ""
    # What the running pod could not reach.
    unreached: str = ""
    # The policy of iptables' FORWARD chain; only set with unreached.
    forward_policy: str = ""
    # Whether a network policy may forbid the connection.
    has_policies: bool = False
    # Whether the pod reached a Service and resolved a name.
    resolved: bool = False
    # The name of the pod, as long as it may exist.
    name: str = ""
    # With not_started, the health test that failed: start_pod, pod_address or volumes.
    lacks: str = ""
    # With not_started: the API server has failed to create the pod.
    is_rejected: bool = False
    # Why the pod bypassed the scheduler.
    unscheduled: str = ""
    # What became of an object without its owner: "collected", "left", or why it was not created. Empty if none was due.
    garbage: str = ""
