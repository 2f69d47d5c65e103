"""How the last runs of a component ended, as kr_ending of ending.sh reports it."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from ..etcd.etcd_log import holder
from ..records import Section
from ..text.logs import Line, lines, moment

__all__ = ["Ending", "PathState", "Run", "ending_of"]

_PATH = re.compile(r"^(\d+) (\S{10}) (/.*)$", re.MULTILINE)
# What systemd says of a unit, in versions 219 and newer.
_STARTS = re.compile(r"Start(ing|ed) \S")
_EXITED = re.compile(r"process exited, code=(\w+),? status=(\d+)(?:/(\w+))?")
_RESULT = re.compile(
    r"(?:Failed with result|Skipped due to) '([\w-]+)'|entered failed state|: (?:Deactivated successfully|Succeeded)\.$"
)
_FRESH = 300  # seconds for which the end of a run is taken to show what the next start would do
_ROUTINE = re.compile(
    r"^Stopped |^Failed to start .*\.$|Scheduled restart job|hold-?off time over|RestartSec=\S+ expired"
    r"|: Consumed .* CPU time|[Ss]tart request repeated too quickly|\.service failed\.$"
)
_REFUSED = re.compile(r"Refusing\.$|has a bad unit file setting")


@dataclass(frozen=True)
class Run:
    """One container, or one start of a unit."""

    # the last log messages without routine ones, the newest last
    words: tuple[str, ...] = ()
    # epoch seconds on the node; 0: unknown
    began: int = 0
    # epoch seconds on the node; 0 if the run has not ended, or the time is unknown
    ended: int = 0
    # the exit code
    code: int | None = None
    # the signal that killed the process, as systemd names it: KILL
    signal: str = ""
    # The runtime's or systemd's word: OOMKilled, oom-kill, EXEC, timeout. "stopped" means that somebody stopped the
    # unit, "control" that another command of the unit failed, "exec-condition" that its ExecCondition did.
    reason: str = ""


@dataclass(frozen=True)
class PathState:
    """A path that exists."""

    # epoch seconds on the node
    changed: int
    # as ls shows it
    mode: str

    @property
    def is_file(self) -> bool:
        """Return whether the path is a regular file, or a link to one."""
        return self.mode.startswith("-")


@dataclass(frozen=True)
class Ending:
    """How a component's last runs ended. Empty if the component works."""

    # the newest first
    runs: tuple[Run, ...] = ()
    # the existing paths among those that the log and the flags name; empty if not read
    paths: dict[str, PathState] = field(default_factory=dict)
    # epoch seconds on the node
    now: int = 0
    # the process that listens on the port which the component found in use
    port_holder: str = ""
    # the unit's command that has failed, such as "ExecStartPre 2 /sbin/sysctl"; empty if systemd does not say
    failed_command: str = ""

    @property
    def is_fresh(self) -> bool:
        """Tell whether the last run has ended a short while ago."""
        return bool(self.runs) and self.now - self.runs[0].ended < _FRESH

    @property
    def is_skipped(self) -> bool:
        """Tell whether the unit is only inactive because its ExecCondition has just failed."""
        return self.is_fresh and self.runs[0].reason == "exec-condition"


def ending_of(section: Section, name: str, is_unit: bool) -> Ending:
    """Parse the records of kr_ending. `name` is the name of the output with the component's log lines."""
    prefix = name[: name.rfind(".") + 1]
    if is_unit:
        runs = tuple(_of_unit(lines(section.text(name))))[::-1][:2]
    else:
        runs = tuple(_of_container(section, each) for each in (name, f"{name}.before") if each in section.outputs)
    paths = {path: PathState(int(at), mode) for at, mode, path in _PATH.findall(section.text(f"{prefix}paths"))}
    port_holder, command = holder(section.value(f"{prefix}port_holder")), section.value(f"{prefix}failed_command")
    return Ending(runs, paths, section.number(f"{prefix}ending_at"), port_holder, command)


def _of_container(section: Section, name: str) -> Run:
    """Parse one run of a container from its log and, if available, its status."""
    said = lines(section.text(name))
    run = Run(tuple(line.text for line in said), began=_second(said[0]) if said else 0)
    try:
        status = json.loads(section.text(f"{name}.status"))
        began, ended = _time(status["StartedAt"]), _time(status["FinishedAt"])
        code, reason = (
            int(status["ExitCode"]),
            "OOMKilled" if status.get("OOMKilled") else str(status.get("Reason", "")),
        )
    except (ValueError, KeyError, TypeError):  # another runtime, or the container is removed already
        return run
    if ended < began or not ended:
        return replace(run, began=began)
    return replace(run, began=began, ended=ended, code=code, reason=reason)


def _time(value: int | str) -> int:
    """Convert containerd's nanoseconds or Docker's date to epoch seconds; 0 if unset."""
    if isinstance(value, int):
        return value // 10**9
    at = moment(value) if not value.startswith("0001") else None
    return int(at.timestamp()) if at else 0


def _second(line: Line) -> int:
    """Return the log line's time in seconds since the epoch, or 0."""
    return int(line.at.timestamp()) if line.at else 0


def _of_unit(journal: tuple[Line, ...]) -> Iterator[Run]:
    """Yield the runs in a unit's journal, oldest first. Skip starts that systemd refused for earlier failures."""
    run, is_starting = Run(), False
    for line in journal:
        if starts := _STARTS.match(line.text):
            if starts[1] == "ing" or not is_starting:  # a power loss leaves a run without an end
                run = Run(began=_second(line))
            is_starting = starts[1] == "ing"
        elif line.text.startswith("Stopping "):
            run = replace(run, reason="stopped")
        elif exited := _EXITED.search(line.text):
            how, number, word = exited[1], int(exited[2]), exited[3] or ""
            if how == "exited":  # from 200 on, systemd says what it could not prepare
                reason = "control" if "ontrol process" in line.text else word if 200 <= number < 255 else ""
                run = replace(run, code=number, reason=run.reason or reason)
            else:
                run = replace(run, signal=word or str(number))
        elif result := _RESULT.search(line.text):
            reason = result[1] if result[1] in ("oom-kill", "timeout", "watchdog", "exec-condition") else ""
            if run.words or run.code is not None or run.signal or reason or run.began:
                yield replace(run, ended=_second(line) or 1, reason=run.reason or reason)
            run, is_starting = Run(), False
        elif not _ROUTINE.search(line.text):
            run = replace(run, words=(*run.words, line.text), ended=_second(line) if _REFUSED.search(line.text) else 0)
    if run.began or run.ended:
        yield run
