"""Ask the new programs whether they accept the edits that an upgrade has dropped, and look for the files of these."""

from __future__ import annotations

from collections.abc import Iterator

from ...._diagnose.upgrade.dropped_edits import dropped
from ...._diagnose.upgrade.dropped_obstacles import named_paths, questions
from ...._inspect.upgrade.dropped_files import Accepted, parse_accepted
from ..read import Known, NodeRead, Reader
from ..sections import MOST_NODES, ask_script

__all__: list[str] = []

_LIMIT = 120  # seconds


def _due(known: Known) -> Iterator[tuple[str, None]]:
    if known.scope.purpose in ("wait", "trial"):
        return
    cluster = known.observed
    nodes = [node for node in (*cluster.masters, *cluster.workers) if dropped(cluster, node.name)]
    yield from ((node.name, None) for node in nodes[:MOST_NODES] if node.dropped is None)


def _read(work: Reader, known: Known, host: str, question: None) -> Accepted:
    files = dropped(known.observed, host)
    asked = [question for lost in files for question in questions(lost)]
    named = [path for lost in files for path in named_paths(lost)]
    if not asked and not named:
        return Accepted()
    answer = ask_script(work, host, "dropped_accepted.sh", {"questions": asked, "named": named}, _LIMIT)
    return Accepted(answer.unfinished) if answer.unfinished else parse_accepted(asked, named, answer.values)


NodeRead("dropped", 7, "what the programs accept of the dropped edits", _due, _read).register()
