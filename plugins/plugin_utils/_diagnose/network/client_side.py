"""What the hops outside the kernel share: their facts, and the edit that would repair one."""

from __future__ import annotations

import ipaddress
import shlex
from dataclasses import dataclass

from ..._inspect.edits.history import ConfigFile
from ..._inspect.network.clients import Balancer, ClientFacts, RequestAttempt
from ..._inspect.network.traces import Connection
from ...model import Cluster, Node
from ..edits.components import unit_of

__all__ = ["Edit", "address_in", "attempt_of", "facts_on", "is_loopback", "open_at", "restart_of", "with_lines"]


@dataclass(frozen=True)
class Edit:
    """The remedy of a hop: another text for a file, and a restart of what reads the file."""

    # Imperative.
    title: str
    file: ConfigFile
    text: str
    # A component's name, or a balancer.
    reader: str | Balancer
    # What the operator has to know afterwards.
    note: str = ""


def facts_on(cluster: Cluster, host: str) -> ClientFacts | None:
    """Return the host's answer to section clients, or None."""
    traces = cluster.node(host).traces if host else None
    return traces.clients if traces is not None else None


def attempt_of(cluster: Cluster, connection: Connection, *, is_proxied: bool = False) -> RequestAttempt:
    """Return how far the attempt of a connection got."""
    traces, untried = cluster.node(connection.host).traces, RequestAttempt("unknown", "no request was made")
    if traces is None or traces.clients is None:
        return untried
    attempts = traces.clients.proxied if is_proxied else traces.clients.direct
    return attempts.get(traces.asked.index(connection), untried)


def address_in(text: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    """Return the text as an IP address, or None."""
    try:
        return ipaddress.ip_address(text)
    except ValueError:
        return None


def is_loopback(host: str) -> bool:
    """Tell whether a name or address always means the node itself."""
    address = address_in(host)
    return host == "localhost" or (address is not None and address.is_loopback)


def with_lines(file: ConfigFile, new: dict[int, list[str]]) -> str:
    """Return the file's text with other lines in place of those with these numbers."""
    lines = file.text.split("\n")
    return "\n".join(line for number, old in enumerate(lines, 1) for line in new.get(number, [old]))


def restart_of(node: Node, reader: str | Balancer) -> str:
    """Return the command after which a program works with its files; "" if none is needed or known."""
    if isinstance(reader, Balancer) and reader.pod:
        return f"crictl stop $(crictl ps -q --label io.kubernetes.pod.uid={shlex.quote(reader.pod)})"
    unit = reader.unit if isinstance(reader, Balancer) else unit_of(node, reader)
    return f"systemctl daemon-reload && systemctl restart {shlex.quote(unit)}" if unit else ""


def open_at(path: str, line: int, then: str) -> str:
    """Return the command that opens a file at a line, and then runs another."""
    return " && ".join(filter(None, (f"vi +{line} {shlex.quote(path)}", then)))
