"""Watch the programs that have not answered in time, to tell whether they hang."""

from __future__ import annotations

from collections.abc import Iterator

from ..._diagnose.views.pace import late_programs
from .read import Known, NodeRead, Reader
from .sections import ask_script

__all__: list[str] = []

_LIMIT = 60  # seconds


def _due(known: Known) -> Iterator[tuple[str, tuple[str, ...]]]:
    for node in known.observed.hosts:
        if node.paces is None and (programs := late_programs(node)):
            yield node.name, tuple(programs)


def _read(work: Reader, known: Known, host: str, programs: tuple[str, ...]) -> dict[str, str]:
    answer = ask_script(work, host, "paces.sh", {"programs": list(programs)}, _LIMIT)
    if answer.unfinished:  # a program without a pace does not count as hanging
        return {}
    return {program: answer.values[program] for program in programs if program in answer.values}


NodeRead("paces", 5, "the pace of the programs that do not answer", _due, _read).register()
