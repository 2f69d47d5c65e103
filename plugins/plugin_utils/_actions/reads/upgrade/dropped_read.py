"""Ask the new programs whether they accept the edits that an upgrade has dropped, and look for the files of these."""

from __future__ import annotations

from collections.abc import Iterator

from ansible.errors import AnsibleError

from ...._diagnose.upgrade.dropped_edits import dropped
from ...._diagnose.upgrade.dropped_obstacles import named_paths, questions
from ...._inspect.upgrade.dropped_files import Accepted, parse_accepted
from ..read import Known, NodeRead, Reader
from ..sections import MOST_NODES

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
    try:
        answer = work.pipe("dropped_accepted.sh", {"questions": asked, "named": named}, _LIMIT, at=host)
    except AnsibleError as error:
        return Accepted(str(error))
    return parse_accepted(asked, named, answer.values) if answer.done else Accepted(answer.late or answer.why)


NodeRead("dropped", 7, "what the programs accept of the dropped edits", _due, _read).register()
