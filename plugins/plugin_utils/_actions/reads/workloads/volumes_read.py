"""Ask the nodes about the volumes for which pods have waited too long."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import islice
from typing import NamedTuple

from ...._diagnose.volumes.stuck_volumes import needs_on
from ...._diagnose.workloads.pods import unregistered_drivers
from ...._inspect.kubelet.kubelet import KubeletFacts
from ...._inspect.volumes.volume_state import VolumeState, parse
from ....model import Cluster, facts_of
from ..read import Known, NodeRead, Reader
from ..sections import MOST_NODES, ask_script

__all__: list[str] = []

_LIMIT = 30  # seconds


class _Question(NamedTuple):
    # The name of each volume, and the digest of its handle.
    volumes: tuple[tuple[str, str], ...]
    drivers: tuple[str, ...]

    @property
    def names(self) -> tuple[str, ...]:
        return (*(name for name, __ in self.volumes), *self.drivers)


def _questions(cluster: Cluster) -> Iterator[tuple[str, _Question]]:
    for node in (node for node in cluster.nodes if node.kubelet is not None):
        volumes = sorted({(need.volume, need.digest) for need in needs_on(node, cluster) if need.is_overdue})
        question = _Question(tuple(volumes), tuple(unregistered_drivers(node)))
        if not set(question.names) <= set(node.volume_state.asked if node.volume_state else ()):
            yield node.name, question


def _due(known: Known) -> Iterator[tuple[str, _Question]]:
    return islice(_questions(known.observed), 0 if known.scope.purpose in ("wait", "trial") else MOST_NODES)


def _read(work: Reader, known: Known, host: str, question: _Question) -> VolumeState:
    root = facts_of(known.observed.node(host), KubeletFacts).root
    args = {"root": root, "volumes": [" ".join(volume) for volume in question.volumes], "drivers": question.drivers}
    answer = ask_script(work, host, "volume_state.sh", args, _LIMIT)
    return VolumeState(question.names, answer.unfinished) if answer.unfinished else parse(question.names, answer.rest)


NodeRead("volume_state", 37, "the volumes for which pods wait", _due, _read).register()
