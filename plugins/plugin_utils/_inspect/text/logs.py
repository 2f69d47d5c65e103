"""Parse the logs of containers (CRI format, or Docker's JSON lines) and of units (journalctl)."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass
from datetime import datetime, timezone

from ..host.units import unit_of
from ..records import Section

__all__ = ["Line", "LogTail", "is_relayed", "last_log_lines", "lines", "moment", "written_at"]

_CRI = re.compile(r"^(\d{4}-\d\d-\d\dT\S+) (?:stdout|stderr) [FP] (.*)$")
_DOCKER = '{"log":'
_JOURNAL = re.compile(r"^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)([+-]\d\d):?(\d\d) \S+ [^ :]+: (.*)$")
_MOMENT = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)")
_ATTEMPT = re.compile(r"/(\d+)\.log$")
_RELAYED = re.compile(
    r"(?:calling|admission|conversion) webhook|error trying to reach service|failing or missing response from"
)


@dataclass(frozen=True)
class Line:
    """One line and when it was written."""

    at: datetime | None
    text: str


@dataclass(frozen=True)
class LogTail:
    """The end of the newest log of a container, or of a unit's journal."""

    path: str = ""
    # epoch seconds on the node of the last line
    written: int = 0
    # as the file's name, or systemd, counts them
    restarts: int = 0
    lines: tuple[Line, ...] = ()


def is_relayed(text: str) -> bool:
    """Tell whether the error in a line is that of a webhook, an aggregated API or a proxied server.

    The API server passes such an error on, so its client has reached the API server.
    """
    return bool(_RELAYED.search(text))


def last_log_lines(section: Section, component: str) -> LogTail:
    """Parse what kr_log_tail printed for the component."""
    path = section.value(f"{component}.log")
    output = section.outputs.get(f"{component}.tail")
    attempt = _ATTEMPT.search(path)
    found = lines(output.text) if output else ()
    unit = unit_of(section, component)
    written = written_at(section, path, f"{component}.tail")
    if unit is not None:
        return LogTail(path, written, unit.restarts, found)
    return LogTail(path, written, int(attempt.group(1)) if attempt else 0, found)


def written_at(section: Section, path: str, tail: str) -> int:
    """Return when a log was last written, in epoch seconds, or 0. `tail` names the output with the log's end.

    Without a file, use the time of the newest line: a journal has no file, and the kubelet may have deleted one.
    """
    text = section.outputs[tail].text if tail in section.outputs else ""
    return section.file(path).mtime or max((int(line.at.timestamp()) for line in lines(text) if line.at), default=0)


def lines(text: str) -> tuple[Line, ...]:
    """Parse each non-empty line into time and text. A line in an unknown format is kept as it is."""
    found = (_line(raw) for raw in text.splitlines() if raw.strip("\0 \t"))
    return tuple(line for line in found if line.text)


def moment(text: str) -> datetime | None:
    """Parse an RFC 3339 time of any precision as UTC, or return None."""
    return datetime.fromisoformat(text).astimezone(timezone.utc) if _MOMENT.fullmatch(text) else None


def _line(raw: str) -> Line:
    cri = _CRI.match(raw)
    if cri:
        return Line(moment(cri.group(1)), cri.group(2).rstrip())
    journal = _JOURNAL.match(raw)
    if journal:
        seconds, hours, minutes, text = journal.groups()
        return Line(moment(f"{seconds}{hours}:{minutes}"), text.rstrip())
    if raw.startswith("{"):
        try:
            entry = json.loads(raw)
        except ValueError:
            if raw.startswith(_DOCKER):  # cut at the probe's width: what is left is still worth reading
                return Line(None, raw.removeprefix(_DOCKER).lstrip(' "').replace('\\"', '"'))
            return Line(None, raw.strip())  # the first line of a tail by bytes, or a line torn by a power cut
        if isinstance(entry, dict) and "log" in entry:
            return Line(moment(str(entry.get("time", ""))), str(entry["log"]).rstrip())
    return Line(None, raw.strip())
