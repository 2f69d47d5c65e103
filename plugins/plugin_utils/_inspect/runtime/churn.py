"""Facts about the pods of a node that were started again lately. Times are epoch seconds on the node."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ..records import Section
from ..text.logs import moment

__all__ = ["Churn", "ContainerEnd", "Kill", "OwnStep", "Sandbox", "parse_churn"]


@dataclass(frozen=True)
class Sandbox:
    """A sandbox that containerd has made."""

    at: int
    # NAMESPACE/NAME
    pod: str
    uid: str
    # the number of earlier sandboxes of this pod
    attempt: int


@dataclass(frozen=True)
class ContainerEnd:
    """The end of a container, as containerd has logged it: without its exit code."""

    at: int
    # of the pod; "-" if its sandbox is older than what was read
    uid: str
    container: str
    # the kubelet had asked for it, for example because of a failed probe
    was_asked: bool


@dataclass(frozen=True)
class Kill:
    """A container whose last run, as the API has it, was ended by SIGKILL or SIGTERM."""

    pod: str
    uid: str
    container: str
    restarts: int
    # Error or OOMKilled
    reason: str
    began: int
    ended: int
    # the pod has a probe for which the kubelet kills it
    is_probed: bool = False
    # the pod has a memory limit
    is_limited: bool = False


@dataclass(frozen=True)
class OwnStep:
    """A repair of ours on this node, with the times of its first and its last entry in the journal."""

    kind: str
    began: int
    ended: int


@dataclass(frozen=True)
class Churn:
    """What happened to the node's pods between `since` and `now`."""

    now: int
    booted: int
    # the boot, or two hours ago if that is later
    since: int
    sandboxes: tuple[Sandbox, ...] = ()
    ends: tuple[ContainerEnd, ...] = ()
    kills: tuple[Kill, ...] = ()
    # when containerd started
    runtime_starts: tuple[int, ...] = ()
    steps: tuple[OwnStep, ...] = ()
    # the paths of scheduled jobs and units that kill or restart a container runtime
    jobs: tuple[str, ...] = ()


def parse_churn(section: Section) -> Churn | None:
    """Parse the records of kr_churn. Return None if no two pods were started again lately."""
    if not section.value("churn"):
        return None
    now, booted, since = map(int, section.value("churn").split())
    # An earlier boot may have had a clock that was ahead.
    events = [(at, row[1:]) for row in _rows(section, "churn_events") if since <= (at := _epoch(row[0])) <= now + 60]
    return Churn(
        now,
        booted,
        since,
        tuple(Sandbox(at, r[1], r[2], int(r[3])) for at, r in events if len(r) == 4 and r[0] == "sandbox"),
        tuple(ContainerEnd(at, r[1], r[2], r[3] == "asked") for at, r in events if len(r) == 4 and r[0] == "ended"),
        tuple(
            Kill(r[0], r[1], r[2], int(r[3]), r[4], _epoch(r[5]), _epoch(r[6]), "probed" in r[7:], "limited" in r[7:])
            for r in _rows(section, "churn_kills")
            if len(r) >= 7 and r[3].isdecimal()
        ),
        tuple(at for at, row in events if row == ["containerd"]),
        tuple(step for step in _steps(section) if since <= step.ended <= now + 60),
        tuple(line for line in section.text("churn_jobs").splitlines() if line.startswith("/")),
    )


def _rows(section: Section, name: str) -> list[list[str]]:
    return [row for line in section.text(name).splitlines() if (row := line.split())]


def _steps(section: Section) -> Iterator[OwnStep]:
    times: dict[tuple[str, str], list[int]] = {}
    for at, run, kind in (row for row in _rows(section, "churn_steps") if len(row) == 3):
        times.setdefault((run, kind), []).append(_epoch(at))
    return (OwnStep(kind, min(own), max(own)) for (__, kind), own in times.items())


def _epoch(text: str) -> int:
    """Convert an ISO time in UTC to seconds since the epoch, or to 0 if the text is none."""
    at = moment(f"{text[:19]}Z")
    return int(at.timestamp()) if at else 0
