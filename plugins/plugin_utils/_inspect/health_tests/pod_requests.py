"""The test requests from a pod to another pod, a Service or DNS."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime
from typing import Literal

from ...codec import OPTIONAL
from .further import Further

__all__ = ["CANARY", "PodRequest", "Reply", "RequestResults", "Services"]

CANARY = "kube-system/kuberevive-canary-"
# "refused" and "unreachable" are errors of the connection. "error" is an answer of DNS, such as SERVFAIL.
Reply = Literal["answered", "timeout", "refused", "unreachable", "error"]


@dataclass(frozen=True)
class PodRequest:
    """One test request from the network namespace of a pod, with its outcome."""

    # The health test: pod_to_pod | service | dns
    function: str
    # The inventory name of the pod's node.
    host: str
    # NAMESPACE/NAME
    pod: str
    # A process in the pod's network namespace, for `nsenter -t PID -n`.
    pid: int
    # The pod's address.
    source: str
    destination: str
    port: int
    # tcp | udp
    protocol: str
    outcome: Reply
    # Only for pod_to_pod: the inventory name of the other node, and NAMESPACE/NAME of the pod there.
    destination_host: str = ""
    destination_pod: str = ""
    # Only for dns: the name, and whose server the destination is: "own" (this pod's), "new" (a new pod's) or "both".
    name: str = ""
    resolver: str = ""
    # The error of the connection, or of DNS.
    said: str = ""
    # The network policy that may forbid the connection, or why the policies are unknown. Only set after a failure.
    policy: str = ""
    policies_unread: str = ""
    # The request was answered, but not each time: one endpoint of its Service may fail.
    was_missed: bool = False

    @property
    def is_of_canary(self) -> bool:
        """Tell whether a canary pod asked."""
        return self.pod.startswith(CANARY)

    @property
    def has_failed(self) -> bool:
        """Tell whether the request got no good answer."""
        return self.outcome != "answered"


@dataclass(frozen=True)
class RequestResults:
    """The latest test requests from the pods of one node, with their outcomes."""

    # Evidence archives store the requests under this name.
    questions: tuple[PodRequest, ...] = ()
    # Why no pod could ask.
    untried: str = ""
    at: datetime | None = None
    # "ok" if the API server sent a log of this node, else its error; empty if no log was tried.
    log: str = ""
    # The canary's address and the node's range, if the canary is outside that range while other pods are in theirs.
    stray: tuple[str, ...] = ()
    # Each address that several ready pods of the node have, with these pods.
    shared: dict[str, tuple[str, ...]] = field(default_factory=dict)
    # The policy of iptables' FORWARD chain; only read after a failure.
    forward_policy: str = ""
    further: Further = field(default_factory=Further)
    # Each health test that was due for this node, and has no result -> why.
    untested: dict[str, str] = field(default_factory=dict, metadata=OPTIONAL)


@dataclass(frozen=True)
class Services:
    """The addresses of the Services that every pod needs."""

    api: str = ""
    dns: tuple[str, ...] = ()
    # Why no pod was asked anything; empty if the Services were read.
    unread: str = "no test request was sent"
