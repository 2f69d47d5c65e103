"""Parse /proc/net/ip_vs."""

from __future__ import annotations

import ipaddress
import re
from typing import NamedTuple

__all__ = ["Backend", "VirtualServers", "read_ipvs"]

_END = r"([\dA-F]{8}|\[[\da-f:]+\]):([\dA-F]{4})"


class Backend(NamedTuple):
    """A real server that gets new connections."""

    address: str
    port: int
    # False for direct routing and tunnels, which leave the packet's destination as it is.
    is_translated: bool


# Protocol, address and port -> the backends.
VirtualServers = dict[tuple[str, str, int], tuple[Backend, ...]]


def read_ipvs(text: str) -> VirtualServers:
    """Return the virtual servers. A backend with the weight 0 only keeps its old connections, and is left out."""
    return {
        (protocol.lower(), _address(address), int(port, 16)): tuple(
            Backend(_address(own), int(own_port, 16), method in ("Masq", "Local"))
            for own, own_port, method, weight in re.findall(rf"-> {_END} +(\w+) +(\d+)", backends)
            if int(weight)
        )
        for protocol, address, port, backends in re.findall(rf"(?m)^(TCP|UDP|SCTP) +{_END}.*((?:\n +-> .*)*)", text)
    }


def _address(word: str) -> str:
    return str(ipaddress.ip_address(word[1:-1] if word.startswith("[") else int(word, 16)))
