"""What a pod got when it asked another pod, a Service or DNS."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from typing import Literal

__all__ = ["Asked", "Question", "Reply"]

# "refused" and "unreachable" are errors of the connection. "error" is an answer of DNS, such as SERVFAIL.
Reply = Literal["answered", "timeout", "refused", "unreachable", "error"]


@dataclass(frozen=True)
class Question:
    """One question from the network namespace of a pod."""

    # pod_to_pod | service | dns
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

    @property
    def has_failed(self) -> bool:
        """Tell whether the question got no good answer."""
        return self.outcome != "answered"


@dataclass(frozen=True)
class Asked:
    """The latest questions from the pods of one node."""

    questions: tuple[Question, ...] = ()
    # Why no pod could ask.
    untried: str = ""
    at: datetime | None = None
