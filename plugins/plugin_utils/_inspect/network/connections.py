"""Connections to other nodes that a node could not make."""

from __future__ import annotations

from dataclasses import dataclass

from ..records import Section

__all__ = ["KUBELET_PORT", "Unreached", "unreached"]

KUBELET_PORT = 10250

_HOW = {"refused": "refused", "no_route": "no route to host", "timeout": "timed out"}


@dataclass(frozen=True)
class Unreached:
    """A server to which no process of the node has a connection, and none could be made."""

    address: str
    port: int
    # refused | no route to host | timed out; empty if the node has no tool to try a connection
    how: str

    @property
    def at(self) -> str:
        """Return "ADDRESS:PORT"."""
        return f"{self.address}:{self.port}"


def unreached(section: Section) -> tuple[Unreached, ...]:
    """Parse the section's records of failed connections: "ADDRESS PORT HOW"."""
    rows = [line.split() for line in section.all("unreached")]
    return tuple(
        Unreached(row[0], int(row[1]), _HOW.get(row[2], "")) for row in rows if len(row) == 3 and row[1].isdigit()
    )
