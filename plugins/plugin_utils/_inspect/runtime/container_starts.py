"""When the containers of a node were started, by the links to their logs."""

from __future__ import annotations

import re
from dataclasses import dataclass

__all__ = ["ContainerStart", "container_starts"]

_ROW = re.compile(r"^(\d+) ([^_ ]+)_([^_ ]+)_(\S+) (\S+) (\d+)$", re.MULTILINE)


@dataclass(frozen=True)
class ContainerStart:
    """One start of a container."""

    # epoch seconds on the node
    at: int
    # NAMESPACE/NAME
    pod: str
    uid: str
    container: str
    # the number of earlier starts of that container in this pod
    restarts: int

    @property
    def is_static(self) -> bool:
        """Return whether the pod comes from a manifest: its UID is then a hash, without dashes."""
        return "-" not in self.uid


def container_starts(text: str) -> tuple[ContainerStart, ...]:
    """Parse the output of kr_container_starts."""
    return tuple(
        ContainerStart(int(at), f"{namespace}/{name}", uid, container, int(restarts))
        for at, namespace, name, uid, container, restarts in _ROW.findall(text)
    )
