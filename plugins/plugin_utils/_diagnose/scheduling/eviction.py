"""Below how much free space a node's kubelet evicts pods. Pure."""

from __future__ import annotations

import re
from typing import NamedTuple

from ..._inspect.kubelet.kubelet import KubeletFacts
from ...model import Node
from ..common.file_systems import disk_with
from ..common.sizes import bytes_of

__all__ = ["Threshold", "thresholds"]

_DEFAULTS = (("nodefs", "10%"), ("imagefs", "15%"))
_IN_FLAG = re.compile(r"(nodefs|imagefs)\.available<([^,\"' ]+)")


class Threshold(NamedTuple):
    """The kubelet evicts pods if the disk of this directory has fewer bytes free."""

    directory: str
    free: int


def thresholds(node: Node) -> list[Threshold] | None:
    """Return the hard and soft thresholds of the node's kubelet, or None if the kubelet or its disks were not read."""
    if node.is_etcd_only and "kubelet" not in node.runs:
        return []
    if node.kubelet is None or node.host is None:
        return None
    directories = {"nodefs": node.kubelet.root, "imagefs": node.host.images or node.kubelet.root}
    found = []
    for signal, value in (*_hard(node.kubelet), *_configured(node.kubelet, "evictionSoft")):
        if (disk := disk_with(node, directories[signal])) is None:
            return None
        found.append(Threshold(directories[signal], int(bytes_of(value, disk.size))))
    return found


def _hard(kubelet: KubeletFacts) -> list[tuple[str, str]]:
    """Return the hard thresholds. One that is set turns the defaults off, unless the kubelet is told to merge them."""
    own = _configured(kubelet, "evictionHard")
    has_defaults = not own or "mergeDefaultEvictionSettings" in kubelet.setting_names
    return list((dict(_DEFAULTS if has_defaults else ()) | dict(own)).items())


def _configured(kubelet: KubeletFacts, setting: str) -> list[tuple[str, str]]:
    found: dict[str, str] = {}
    for name, signal, value in (line.split(" ", 2) for line in kubelet.evictions):
        if name == setting:
            found |= dict(_IN_FLAG.findall(value)) if "<" in value else {signal: value}
    return list(found.items())
