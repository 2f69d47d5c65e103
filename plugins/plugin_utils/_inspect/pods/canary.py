"""How far a canary pod got on a node."""

from __future__ import annotations

from dataclasses import dataclass

__all__ = ["PodCanary"]


@dataclass(frozen=True)
class PodCanary:
    """At most one of untried, not_started and unreached is set; none: the pod ran, and reached what pods need."""

    untried: str = ""  # why there is no result
    not_started: str = ""  # what it lacked, with its latest warning
    unreached: str = ""  # what the running pod could not reach
    forward_policy: str = ""  # of the chain FORWARD of iptables; only with unreached
    has_policies: bool = False  # a network policy may forbid what it could not reach
    resolved: bool = False  # it reached a Service and resolved a name
