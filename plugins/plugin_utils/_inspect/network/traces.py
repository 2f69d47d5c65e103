"""Facts of the follow-up read of failed connections. Only their ends and one working peer are read."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ..packets import packets as packets_facts
from ..records import Section
from .clients import ClientFacts
from .clients import parse as parse_clients

__all__ = ["PARSERS", "Connection", "Traces", "parse", "rows"]


@dataclass(frozen=True)
class Connection:
    """A connection that a client needs."""

    # The client's node, by its inventory name.
    host: str
    # kubelet | kube-controller-manager | kube-scheduler | kube-apiserver | etcd | balancer | pod | node
    client: str
    # apiserver | etcd | kubelet | webhook | pod | service | dns | node_port
    server: str
    # The address that the client connects to; empty if the name does not resolve.
    address: str
    port: int
    protocol: str = "tcp"
    # The name that the client is configured with, if that is not an address.
    name: str = ""
    # The server's node; empty if unknown, as for a Service or a virtual IP.
    to_host: str = ""
    # For a pod: a process in its network namespace, and its address.
    pid: int = 0
    source: str = ""
    # The health test that fails with this connection, if any.
    function: str = ""
    # How the connection failed; empty if it works.
    error: str = field(default="", compare=False)
    # If only large packets are lost: the least size that is.
    size: int = 0

    @property
    def at(self) -> str:
        """Return "HOST:PORT" as the client knows it."""
        host = self.name or self.address
        return f"[{host}]:{self.port}" if ":" in host else f"{host}:{self.port}"


@dataclass(frozen=True)
class Traces:
    """What one node shows of the failed connections. A section's facts are None if that section is unread."""

    # The connections that the node was asked about. A section names each by its index.
    asked: tuple[Connection, ...] = ()
    # Section -> why it is unread.
    unread: dict[str, str] = field(default_factory=dict)
    clients: ClientFacts | None = None
    packets: packets_facts.Dumps | None = None


# The sections of this read. Each has a field of Traces with its name, and a time limit in probe_script.SECOND.
PARSERS: dict[str, Callable[[Section], object]] = {"clients": parse_clients, "packets": packets_facts.parse}


def rows(host: str, asked: Iterable[Connection]) -> str:
    """Return KR_SET_CONNECTIONS for a host: lines of "INDEX END CLIENT PID SOURCE PROTOCOL ADDRESS PORT NAME".

    END is "from" on the client's node, "to" on the server's, and otherwise "peer". An empty field is "-".
    """
    lines = []
    for index, each in enumerate(asked):
        end = "from" if each.host == host else "to" if each.to_host == host else "peer"
        words = (each.client, each.pid, each.source, each.protocol, each.address, each.port, each.name)
        lines.append(" ".join((str(index), end, *("".join(str(word or "").split()) or "-" for word in words))))
    return "\n".join(lines)


def parse(asked: tuple[Connection, ...], answers: Mapping[str, Section | str]) -> Traces:
    """Parse the answer of each section. A text in place of a section says why there is none."""
    facts: dict[str, Any] = {}
    unread = {}
    for name, answer in answers.items():
        if isinstance(answer, str):
            unread[name] = answer
            continue
        try:
            facts[name] = PARSERS[name](answer)
        except (ValueError, LookupError) as error:  # costs the section, not the run
            unread[name] = f"its answer was not understood: {error}"
    return Traces(asked, unread, **facts)
