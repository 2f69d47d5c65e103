"""What a controller, a Job or a CronJob says about itself, as workload_states.sh prints it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from urllib.parse import parse_qsl

from ..lists import Listed
from .tables import Owner, epoch

__all__ = ["Condition", "State", "states_of"]

_OF_CONDITIONS = ("type", "status", "reason", "since")
_OFF = ("stopped", "halted", "suspended", "paused", "hibernated", "hibernation")
_DONE = ("complete", "completed", "succeeded", "finished")


@dataclass(frozen=True)
class Condition:
    """An entry of status.conditions."""

    is_true: bool
    reason: str
    since: int


@dataclass(frozen=True)
class State:
    """One object. The names of its values are those of KR_STATE_FIELDS."""

    values: Mapping[str, Sequence[str]]
    # By their types, in lower case.
    conditions: Mapping[str, Condition]

    def text(self, name: str) -> str:
        """Return the first value with this name, or ""."""
        return next(iter(self.values.get(name, ())), "")

    def time(self, name: str) -> int:
        """Return the value as epoch seconds, or 0."""
        return epoch(self.text(name))

    def holds(self, *types: str) -> bool:
        """Tell whether a condition of one of these types is true."""
        return any(self.conditions[name].is_true for name in types if name in self.conditions)

    @property
    def full_name(self) -> str:
        """Return NAMESPACE/NAME."""
        return f"{self.text('namespace')}/{self.text('name')}"

    @property
    def owner(self) -> Owner | None:
        """Return the object's own controller."""
        if "owner" not in self.values:
            return None
        return Owner(self.text("owner_version"), self.text("owner_kind"), self.text("owner"))

    @property
    def wanted(self) -> int | None:
        """Return the number of pods in the specification, if it has one."""
        return self._number("wanted")

    @property
    def ready(self) -> int | None:
        """Return the number of ready pods in the status. Many controllers leave out a zero."""
        return self._number("ready" if "ready" in self.values else "available")

    @property
    def readiness(self) -> Condition | None:
        """Return the condition that says whether the object works."""
        return self.conditions.get("ready") or self.conditions.get("available")

    @property
    def is_workload(self) -> bool:
        """Tell whether the object is there to run pods: it has a number of them, or a template and a readiness."""
        return self.wanted is not None or (self._has("key", "template") and self.readiness is not None)

    @property
    def is_off(self) -> bool:
        """Tell whether somebody has switched the object off or deleted it, or whether its work is done."""
        is_told_to_stop = self._has("key", "running") and "running" not in self.values  # the node leaves out false
        if is_told_to_stop or self.wanted == 0 or "deleted" in self.values or self._has("off", "true", *_OFF):
            return True
        return self.holds(*_OFF, *_DONE) or self._has("phase", *_DONE)

    @property
    def has_stopped(self) -> bool:
        """Tell whether the object is at rest. That does not tell whether somebody wants it so."""
        return self._has("phase", *_OFF)

    def _has(self, name: str, *words: str) -> bool:
        return any(value.lower() in words for value in self.values.get(name, ()))

    def _number(self, name: str) -> int | None:
        """A field with several values is a list or a map, and no number."""
        values = self.values.get(name, ())
        return int(values[0]) if len(values) == 1 and values[0].isdecimal() else None


def states_of(listed: Listed) -> Iterator[State]:
    """Parse the objects of one list."""
    for line in listed.lines:
        if not line.startswith("state "):
            continue
        pairs = parse_qsl(line.removeprefix("state "))
        values: dict[str, list[str]] = {}
        for name, value in pairs:
            values.setdefault(name, []).append(value)
        yield State(values, _conditions([(name, value) for name, value in pairs if name in _OF_CONDITIONS]))


def _conditions(pairs: Sequence[tuple[str, str]]) -> dict[str, Condition]:
    """Group the fields. A condition begins with its type in a built-in kind, and ends with it in a custom resource."""
    ordered = pairs if pairs and pairs[0][0] == "type" else pairs[::-1]
    entries: dict[str, dict[str, str]] = {}
    entry: dict[str, str] = {}
    for name, value in ordered:
        if name == "type":
            entry = entries[value.lower()] = {}
        else:
            entry[name] = value
    return {
        name: Condition(entry.get("status", "").lower() == "true", entry.get("reason", ""), epoch(entry.get("since")))
        for name, entry in entries.items()
    }
