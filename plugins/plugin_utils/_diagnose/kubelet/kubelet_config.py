"""Whether the kubelet's configuration file is cut off at a place where it still can be read: by those of its peers. Pure."""

from __future__ import annotations

import re
from collections import Counter

from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.rbac.rbac_defaults import minor_of
from ...model import Cluster, Node, once
from ..controllers.leases import kubelet_version

__all__ = ["last_setting", "lost_settings"]

_LINE = re.compile(r"^([A-Za-z]\w*):[^\r\n]*", re.MULTILINE)
# Without one of these a kubelet runs, but not as before: no control plane, no DNS in its pods, no logs, no next certificate.
_VITAL = frozenset(("authentication", "clusterDNS", "rotateCertificates", "staticPodPath"))

_Outline = tuple[str, ...]  # names of its settings in the order of the file, those that are vital with their value


def lost_settings(node: Node, cluster: Cluster) -> tuple[str, ...]:
    """Vital settings that the file ends before and that no flag or drop-in has; empty: it is whole, or that is unknown.

    Peers may differ on purpose, also in what was added at the end. Only a file whose last line has no newline may be cut off, and only
    peers count whose files are not written in this way.
    """
    kubelet = node.kubelet
    own = _outline(kubelet)
    if kubelet is None or not own or _ends_with_newline(kubelet):
        return ()
    known = _outlines(cluster)
    keys = [(role, minor) for minor in (_minor(node, cluster), None) for role in (node.is_master, not node.is_master)]
    peers = next((known[key] for key in keys if key in known), Counter())
    lost = {theirs: found for theirs in peers if (found := _behind(own, theirs))}
    if 2 * sum(peers[theirs] for theirs in lost) < sum(peers.values()):
        return ()
    cut = own[-1].partition(":")[0]
    return tuple(sorted({s for found in lost.values() for s in found if s == cut or s not in kubelet.setting_names}))


def last_setting(text: str) -> str:
    """Name of the last setting of such a file."""
    return next(reversed(_LINE.findall(text)), "")


def _ends_with_newline(kubelet: KubeletFacts) -> bool:
    return kubelet.config is not None and kubelet.config.content.endswith("\n")


def _outline(kubelet: KubeletFacts | None) -> _Outline:
    if kubelet is None or kubelet.config is None or not kubelet.config_kind_ok:
        return ()
    lines = _LINE.finditer(kubelet.config.content)
    return tuple(line[0].rstrip() if line[1] in _VITAL else line[1] for line in lines)


@once
def _outlines(cluster: Cluster) -> dict[tuple[bool, int | None], Counter[_Outline]]:
    found: dict[tuple[bool, int | None], Counter[_Outline]] = {}
    for node in cluster.nodes:
        if node.kubelet is not None and _ends_with_newline(node.kubelet) and (outline := _outline(node.kubelet)):
            found.setdefault((node.is_master, _minor(node, cluster)), Counter())[outline] += 1
    return found


def _minor(node: Node, cluster: Cluster) -> int | None:
    return minor_of(kubelet_version(node, cluster))


def _behind(own: _Outline, theirs: _Outline) -> frozenset[str]:
    """Vital settings after the last one of its own, and that one if only a part of its value is there."""
    names = [line.partition(":")[0] for line in theirs]
    last = own[-1].partition(":")[0]
    if last not in names:
        return frozenset()
    at = names.index(last)
    rest = set(names[at + 1 :])
    if len(rest) < 2 or rest & {line.partition(":")[0] for line in own}:  # one alone may have been added by hand there
        return frozenset()
    part = {last} if theirs[at] != own[-1] and theirs[at].startswith(own[-1]) else set()
    return frozenset(_VITAL & rest | part)
