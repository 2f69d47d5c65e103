"""Read the versions and the packages of a kubelet and a containerd that may not fit."""

from __future__ import annotations

from collections.abc import Iterator

from ...._diagnose.upgrade.ahead_misfits import hosts_to_read
from ...._inspect.upgrade.ahead_programs import SECTION, Programs, parse
from ..read import Known, NodeRead, Reader
from ..sections import MOST_NODES, ask_sections

__all__: list[str] = []


def _due(known: Known) -> Iterator[tuple[str, None]]:
    if known.scope.purpose == "wait":
        return
    for host in hosts_to_read(known.cluster)[:MOST_NODES]:
        if known.cluster.node(host).programs is None:
            yield host, None


def _read(work: Reader, known: Known, host: str, __: None) -> Programs:
    section = ask_sections(work, known.cluster, host, (SECTION,), {})[SECTION]
    return Programs(why=section) if isinstance(section, str) else parse(section)


NodeRead("programs", 72, "the versions and the packages of the kubelet and containerd", _due, _read).register()
