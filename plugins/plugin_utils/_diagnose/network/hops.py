"""The path of a connection, and its hops."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Literal

from ..._inspect.network.traces import Connection
from ...codec import INTERNAL

__all__ = ["Hop", "Path"]


@dataclass(frozen=True)
class Hop:
    """One thing that a connection has to pass."""

    # A word or two for the drawing: environment, name, route, filter, balancer, listener, TLS, …
    kind: str
    # The node that has this hop.
    host: str
    state: Literal["passes", "fails", "unread"]
    # What happens to the connection here, or why that is unknown: a clause with a verb.
    says: str
    # The fields below are for a hop that fails. The code of the finding that reports the hop on its host.
    code: str = ""
    # What put it there: "FILE:LINE", a rule or an object.
    origin: str = ""
    # What a node on which the connection works has in its place, as a clause that names that node.
    compared: str = ""
    # The command that would repair the hop.
    command: str = ""
    # What a repair needs to know. Each repair looks for its own type.
    remedy: object = field(default=None, metadata=INTERNAL)
    # What the operator has to do, in the imperative, if the command does not say it.
    advice: str = ""


@dataclass(frozen=True)
class Path:
    """A failed connection with its hops, in the order in which the client meets them."""

    connection: Connection
    hops: tuple[Hop, ...]

    @property
    def broken(self) -> Hop | None:
        """Return the first hop that fails, or None."""
        return next((hop for hop in self.hops if hop.state == "fails"), None)

    @property
    def title(self) -> str:
        """Name both ends, as in "kubelet on w1 to the API server at 10.0.0.1:6443"."""
        each = self.connection
        client = {"pod": "a pod", "node": "a client"}.get(each.client, each.client)
        return f"{client} on {each.host} to {_SERVERS.get(each.server, each.server)} at {each.at}"


_SERVERS = {
    "apiserver": "the API server",
    "kubelet": "the kubelet",
    "webhook": "a webhook",
    "pod": "a pod",
    "service": "a Service",
    "dns": "DNS",
    "node_port": "a NodePort",
}
