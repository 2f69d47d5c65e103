"""Whether the pods of a node start: what the API server says of them and of the node, and why the kubelet failed."""

from __future__ import annotations

import re
from dataclasses import dataclass, field

from ..lists import read_lists, why_unread
from ..records import Section
from ..text.logs import moment

__all__ = ["NodeCondition", "Pods", "StartError", "WaitingPod", "parse"]

_ID = re.compile(r' ?"[0-9a-f]{64}"')  # of a sandbox or a container: another one with each attempt
# By step: the seconds within which the kubelet tries again.
_AGAIN = {"sandbox": 40, "volume": 150, "image": 330, "container": 330}


@dataclass(frozen=True)
class WaitingPod:
    """A pod that is bound to the node, and is neither ready nor completed."""

    name: str  # NAMESPACE/NAME
    status: str  # as kubectl shows it
    age: int  # seconds since it was created
    owner: str = ""  # KIND/NAME


@dataclass(frozen=True)
class StartError:
    """The step at which a pod last failed to start. The crash or the wrong command of a container is none."""

    pod: str  # NAMESPACE/NAME
    step: str  # sandbox | volume | image | container
    said: str
    count: int  # of attempts in the last ten minutes
    first: int  # seconds ago
    last: int

    @property
    def goes_on(self) -> bool:
        """Whether it was repeated, and the next attempt is not overdue. One that runs into a time limit takes minutes."""
        if self.count < 2 or self.first - self.last < 8:
            return False
        return self.last <= max(_AGAIN[self.step], 1.5 * (self.first - self.last) / (self.count - 1))


@dataclass(frozen=True)
class NodeCondition:
    """A condition of the Node object that is True, other than Ready."""

    kind: str
    since: str
    message: str


@dataclass(frozen=True)
class Pods:
    """See the module. Only read on a node whose kubelet is healthy, and whose control plane runs if it has one."""

    is_listed: bool = False  # by the API server; otherwise only errors are known
    unread: str = ""  # why it did not list them, if it was asked
    waiting: tuple[WaitingPod, ...] = ()
    system: int = 0  # ready pods of DaemonSets, and static ones
    others: int = 0  # all other ready pods
    newest: int | None = None  # the age of the newest pod that got an address of its own and has started
    conditions: tuple[NodeCondition, ...] = ()
    allocatable: dict[str, str] = field(default_factory=dict)  # pods, cpu, memory
    errors: tuple[StartError, ...] = ()

    @property
    def failing(self) -> tuple[StartError, ...]:
        """The errors that still keep a pod from starting. Without the list only those of sandboxes: a pod that runs has the others, too."""
        going_on = (each for each in self.errors if each.goes_on)
        if not self.is_listed:
            return tuple(each for each in going_on if each.step == "sandbox")
        waiting = {pod.name for pod in self.waiting if pod.status not in ("Running", "Terminating")}
        return tuple(each for each in going_on if each.pod in waiting)


def parse(section: Section) -> Pods:
    """Typed facts from the records of section kubelet."""
    now = section.number("pods_at")
    bound, log = (section.outputs[n].text.strip() if n in section.outputs else "" for n in ("bound", "start_errors"))
    lists = read_lists(bound, 2)
    rows = [] if why_unread(lists) else [line.split(" ") for each in lists for line in each.lines]
    pods = [row[1:] for row in rows if row[0] == "pod" and len(row) == 6]
    system, others, newest = next((row[1:] for row in rows if row[0] == "ready" and len(row) == 4), ("0", "0", "-"))
    return Pods(
        is_listed=not why_unread(lists),
        unread=why_unread(lists) if bound else "",
        waiting=tuple(
            WaitingPod(name, status, _ago(at, now), owner.removeprefix("-/-")) for name, __, status, at, owner in pods
        ),
        system=int(system),
        others=int(others),
        newest=_ago(newest, now) if moment(newest) else None,
        conditions=tuple(NodeCondition(r[1], r[2], " ".join(r[3:])) for r in rows if r[0] == "condition" and r[3:]),
        allocatable={row[1]: row[2] for row in rows if row[0] == "allocatable" and len(row) == 3},
        errors=_errors(log, {uid: name for name, uid, *__ in pods}, now),
    )


def _errors(text: str, names: dict[str, str], now: int) -> tuple[StartError, ...]:
    """names: of pods by their UID."""
    rows = (line.split(" ", 5) for line in sorted(text.splitlines()))
    return tuple(
        StartError(names.get(r[0], r[0]), r[1], _ID.sub("", r[5]).strip(), int(r[2]), _ago(r[3], now), _ago(r[4], now))
        for r in rows
        if len(r) == 6 and r[1] in _AGAIN and r[2].isdecimal()
    )


def _ago(text: str, now: int) -> int:
    """Both the API server and the journal, as it is read here, write UTC."""
    at = moment(f"{text[:19]}Z")
    return max(0, now - int(at.timestamp())) if at else 0
