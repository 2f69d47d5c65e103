"""What further_requests.sh has found out about large packets, NodePorts and the forwarders of DNS."""

from __future__ import annotations

from dataclasses import dataclass

__all__ = ["Forwarder", "Further", "NodePort", "PortAttempt", "Sizing"]


@dataclass(frozen=True)
class Sizing:
    """The size of the packets that get from one pod to another. All sizes include the IP header."""

    host: str
    # NAMESPACE/NAME, a process in the pod's network namespace, and the pod's address.
    pod: str
    pid: int
    source: str
    destination_host: str
    destination_pod: str
    destination: str
    # The MTU of the sending pod, and what its kernel sends: less if a router has named a lower MTU.
    mtu: int
    sent: int
    # The largest size that has arrived; 0 if not even small datagrams were answered.
    passes: int


@dataclass(frozen=True)
class NodePort:
    """A TCP port of a Service on the nodes."""

    # NAMESPACE/NAME
    service: str
    port: int
    # The Service's own port.
    service_port: int
    # Empty if the Service has no selector.
    selector: tuple[tuple[str, str], ...]
    # externalTrafficPolicy is Local: only nodes with a ready pod of the Service answer.
    is_local: bool


@dataclass(frozen=True)
class PortAttempt:
    """A connection from one node to a NodePort of another."""

    host: str
    to_host: str
    address: str
    to: NodePort
    # answered | reset | refused | unreachable | timeout; empty until it is tried.
    outcome: str = ""
    # The network policy that may forbid the connection, or another reason why its failure may be wanted.
    policy: str = ""
    excuse: str = ""  # evidence archives store it under this name
    # The failure has outlasted several patient attempts. None if these were not made.
    is_confirmed: bool | None = None


@dataclass(frozen=True)
class Forwarder:
    """A server to which a pod of CoreDNS forwards a zone."""

    # NAMESPACE/NAME
    pod: str
    # "." stands for all other names.
    zone: str
    address: str
    # The node has this server in its own resolv.conf.
    is_of_node: bool
    # answered | timeout | refused | unreachable, or an error of DNS such as SERVFAIL.
    for_node: str
    for_pod: str


@dataclass(frozen=True)
class Further:
    """The further answers of one node."""

    sizes: tuple[Sizing, ...] = ()
    ports: tuple[PortAttempt, ...] = ()
    forwarders: tuple[Forwarder, ...] = ()
