"""The state files of the kubelet: which of them keep it from starting."""

from __future__ import annotations

import json
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace

from ..records import FileFact, Section

__all__ = ["OUTDATED", "Checkpoint", "checkpoints"]

OUTDATED = "does not match the policy or the hardware of the node any more"
# Its last log lines after a file of another policy, or from before the machine got another number of CPUs.
_OUTDATED = {
    "cpu_manager_state": re.compile(r"differs from state checkpoint policy|doesn't match with CPUs in state"),
    "memory_manager_state": re.compile(
        r"memory manager.*(?:differs? from|is different)|expected machine state is different"
    ),
}


@dataclass(frozen=True)
class Checkpoint:
    """A state file kubelet reads at its start."""

    path: str
    problem: str = ""  # empty string: it is JSON
    assigns: bool = False  # it lists CPUs or memory of pods
    claims: bool = False  # what can be read of it names a prepared resource claim


def checkpoints(section: Section, log: Sequence[str]) -> tuple[Checkpoint, ...]:
    """log: of the kubelet, the newest line last."""
    last = log[-1].replace("\\", "") if log and section.value("healthz").strip() != "ok" else ""
    found = [_checkpoint(section.file(path)) for path in section.all("checkpoint")]
    return tuple(replace(each, problem=each.problem or _outdated(each, last)) for each in found)


def _outdated(each: Checkpoint, last: str) -> str:
    words = _OUTDATED.get(each.path.rpartition("/")[2])
    return OUTDATED if words is not None and words.search(last) else ""


def _checkpoint(fact: FileFact) -> Checkpoint:
    if not fact.usable:
        return Checkpoint(fact.path, fact.state)
    is_longer = "\0" not in fact.content and fact.size > len(fact.content.encode())  # than the probe sends
    if is_longer and fact.content.startswith('{"'):
        return Checkpoint(fact.path)
    try:
        data = json.loads(fact.content)
    except ValueError as error:
        return Checkpoint(fact.path, f"is not JSON: {error}", claims="ClaimUID" in fact.content)
    return Checkpoint(fact.path, assigns=isinstance(data, dict) and bool(data.get("entries")))
