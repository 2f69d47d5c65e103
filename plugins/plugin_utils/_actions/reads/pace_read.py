"""Watch the programs that have not answered in time, to tell whether they hang."""

from __future__ import annotations

from collections.abc import Iterator

from ansible.errors import AnsibleError

from ..._diagnose.views.pace import late_programs
from .read import Known, NodeRead, Reader

__all__: list[str] = []

_LIMIT = 60  # seconds


def _due(known: Known) -> Iterator[tuple[str, tuple[str, ...]]]:
    for node in known.observed.hosts:
        if node.paces is None and (programs := late_programs(node)):
            yield node.name, tuple(programs)


def _read(work: Reader, known: Known, host: str, programs: tuple[str, ...]) -> dict[str, str]:
    try:
        values = work.pipe("paces.sh", {"programs": list(programs)}, _LIMIT, at=host).values
    except AnsibleError:
        return {}
    return {program: values[program] for program in programs if program in values}


NodeRead("paces", 5, "the pace of the programs that do not answer", _due, _read).register()
