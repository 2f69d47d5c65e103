"""The errors on a node, and whether one of them points at a difference. Pure."""

from __future__ import annotations

import re

from ...model import Cluster, once
from ..edits.components import COMPONENTS, control_plane_facts
from ..host.symptoms import ErrorLine, symptoms_of

__all__ = ["errors_on", "names"]

_ERROR = re.compile(r"(?i)error|fail|denied|cannot|unable|no such file|\bE\d{4} ")


@once
def errors_on(cluster: Cluster, host: str) -> tuple[ErrorLine, ...]:
    """Return the errors of what fails on the host, and those at the end of the control plane's logs."""
    node = cluster.node(host)
    logs = {name: facts.log_tail for name in COMPONENTS if (facts := control_plane_facts(node, name))}
    lines = (
        *(ErrorLine(name, line) for name, tail in logs.items() for line in tail),
        *symptoms_of(cluster, node).error_lines,
    )
    return tuple(line for line in lines if _ERROR.search(line.text))


def names(error: str, word: str) -> bool:
    """Tell whether the error has this name or path as a whole, or a path below it."""
    return len(word) > 2 and re.search(rf"(?<![\w./-]){re.escape(word)}(?![\w-]|\.\w)", error) is not None
