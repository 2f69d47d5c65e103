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
