"""Measure what the programs wait for whose slowness would explain a failure."""

from __future__ import annotations

from collections.abc import Iterator

from ..._diagnose.progress.slowness import hosts_to_measure, programs_of
from ..._inspect.host import waits
from .read import Known, NodeRead, Reader
from .sections import ask_script

__all__: list[str] = []

_LIMIT = 60  # seconds
_MOST = 15  # hosts


def _due(known: Known) -> Iterator[tuple[str, tuple[str, ...]]]:
    # A wait and a trial judge every few seconds, and plan nothing.
    if known.scope.purpose in ("wait", "trial") or known.cluster.predicted or known.cluster.asks_next_boot:
        return
    for node in hosts_to_measure(known.diagnosis.findings, known.cluster)[:_MOST]:
        if node.waits is None:
            yield node.name, programs_of(node)


def _read(work: Reader, known: Known, host: str, programs: tuple[str, ...]) -> waits.Waits:
    etcd = known.cluster.node(host).etcd
    args = {"programs": list(programs), "etcd_unit": etcd.unit if etcd else ""}
    answer = ask_script(work, host, "waits.sh", args, _LIMIT)
    return waits.Waits(answer.unfinished) if answer.unfinished else waits.parse(answer.rest)


NodeRead("waits", 6, "what the components wait for", _due, _read).register()
