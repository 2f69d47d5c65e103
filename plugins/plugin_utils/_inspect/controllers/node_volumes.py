"""The bound PersistentVolumes that are directories of nodes, as kr_node_volumes lists them."""

from __future__ import annotations

from typing import NamedTuple
from urllib.parse import parse_qs

from ..lists import read_lists

__all__ = ["NodeVolume", "read_node_volumes"]


class NodeVolume(NamedTuple):
    """A PersistentVolume of the type local or hostPath."""

    name: str
    path: str
    # NAMESPACE/NAME
    claim: str
    # The values in its node affinity.
    nodes: tuple[str, ...]


def read_node_volumes(text: str) -> tuple[NodeVolume, ...]:
    """Return the volumes; none if the list is incomplete."""
    rows = (parse_qs(line.removeprefix("volume ")) for line in read_lists(text)[0].lines)
    return tuple(
        NodeVolume(row["name"][0], row["path"][0], "/".join(row["space"] + row["claim"]), tuple(row.get("node", ())))
        for row in rows
        if {"name", "path", "space", "claim"} <= row.keys() and row.get("phase") == ["Bound"]
    )
