"""etcd's log, and what blocks etcd according to it: another process, or the owner of its data."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from ..records import Output, Section
from ..text.logs import lines

__all__ = ["Blocked", "blocked", "holder", "log_words", "once_each", "user_of"]


@dataclass(frozen=True)
class Blocked:
    """What keeps etcd from starting, if its log says so: another process ("NAME (PID N, UNIT)"), or permissions."""

    # the process that has one of etcd's ports
    port: str = ""
    # the process that has locked the database
    lock: str = ""
    # name or number of the user that etcd runs as; empty: root, who may read everything, or unknown
    user: str = ""
    # what that user may not use of its data: "PATH: OWNER, MODE"
    data: tuple[str, ...] = ()


def blocked(section: Section, user: str = "") -> Blocked:
    """Parse the blocking processes and inaccessible files that etcd.sh reports. user comes from user_of()."""
    reported = section.outputs.get("runs_as")
    user = user or (reported.text.strip().removeprefix("User=") if reported is not None and reported.rc == 0 else "")
    rows = [row for line in section.text("rights").splitlines() if (row := _RIGHTS.match(line))]
    closed = [row for row in rows if user not in row.group(1, 2) or not _may_use(row[3])] if user else []
    return Blocked(
        holder(section.value("port_holder")),
        holder(section.value("lock_holder")),
        user,
        tuple(f"{row[4]}: {row[2]}, {row[3]}" for row in closed),
    )


def user_of(pod: Mapping[str, Any], container: Mapping[str, Any]) -> str:
    """Return etcd's runAsUser, or "". Root only counts if it has lost the capability to bypass file permissions."""
    own = container.get("securityContext") or {}
    user = own.get("runAsUser", (pod["spec"].get("securityContext") or {}).get("runAsUser"))
    dropped = {str(each).upper() for each in (own.get("capabilities") or {}).get("drop") or ()}
    return str(user) if user or (user == 0 and dropped & {"ALL", "DAC_OVERRIDE"}) else ""


_RIGHTS = re.compile(r"(\d+) (\S+) ([-dl][-rwxsStT]{9})\S* (/.*)")


def _may_use(mode: str) -> bool:
    """Return whether the mode lets the owner read and write, and enter a directory."""
    return mode[1:3] == "rw" and (mode[0] != "d" or mode[3] in "xs")


_CONTAINER = re.compile(r"[0-9a-f]{64}")


def holder(text: str) -> str:
    """Format a process that kr_holder has reported as "NAME (PID N, UNIT)"."""
    pid, __, rest = text.partition(" ")
    group, __, name = rest.partition(" ")
    if not name or pid == "0":
        return "an unknown process" if text else ""
    container = _CONTAINER.search(group)
    home = f", container {container[0][:12]}" if container else f", {group}" if group.endswith(".service") else ""
    return f"{name} (PID {pid}{home})"


def log_words(output: Output | None) -> tuple[str, ...]:
    """Return the messages at the end of a container's log, without duplicates."""
    return once_each(line.text for line in lines(output.text)) if output is not None else ()


def once_each(lines: Iterable[str]) -> tuple[str, ...]:
    """Keep only the last occurrence of each line: the probe sends the fatal lines, and then the end of the log."""
    return tuple(reversed(dict.fromkeys(reversed(tuple(lines)))))
