"""The arguments of the steps that copy images between nodes."""

from __future__ import annotations

from typing import NotRequired, TypedDict

__all__ = ["DatabaseArgs", "ImageArgs", "NeededArgs"]


class ImageArgs(TypedDict):
    """The runtime of a node, and the hosts from which it can get images."""

    runtime: str
    socket: str
    peers: list[str]


class NeededArgs(ImageArgs):
    # The images of the static pods.
    also: list[str]
    kubelet_root: str
    images: NotRequired[list[str]]


class DatabaseArgs(NeededArgs):
    daemon: str
    root: str
    part: str
    docker_root: str
    addresses: str
    unit: str
    shared: bool
    supplied: bool
    keeps: bool
    # Only records of containerd's CRI plugin are removed.
    records: bool
    config: str
    # The images of the applications' pods on the node.
    of_pods: list[str]
