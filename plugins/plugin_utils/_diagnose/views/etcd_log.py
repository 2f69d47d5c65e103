"""What the last log lines of an etcd member say of its data, and of what else keeps it from starting. Pure."""

from __future__ import annotations

from typing import Literal, NamedTuple

from ..._inspect.etcd.etcd import EtcdFacts
from ..._inspect.excerpt import excerpt
from ..common.failure_rules import match_last_line, matching, search

__all__ = [
    "LogVerdict",
    "inconsistent_consent",
    "is_blank",
    "is_database_damaged",
    "log_verdict",
    "obstacle",
    "short_wal",
    "shown",
]

_INCONSISTENT = "etcd.data_inconsistent=HOST"  # a consent
_FRESH_LOG = 20  # a raft log that begins again holds only its own configuration entries
_STALE_LOG = 120  # seconds; data written so long after the last log line makes that line stale
_CAUGHT_UP_SOON = 10  # entries; a member that waits for its first write tries another one every seven seconds
_UNUSABLE = ("etcd_cannot_recover", "etcd_conflict", "etcd_wal_behind", "etcd_database_damaged")


def inconsistent_consent(host: str) -> str:
    """Return the consent by which the operator gives up the data of that host's member."""
    return _INCONSISTENT.replace("HOST", host)


def is_database_damaged(line: str) -> bool:
    """Return whether the log line shows that etcd could not read the database itself."""
    has_crashed = search(line, "etcd_crash") and not search(line, "etcd_raft_panic")
    return bool(has_crashed or search(line, "etcd_database_damaged"))


def is_blank(facts: EtcdFacts) -> bool:
    """Return whether the database is known to be empty. A new one has 5 pages in use, of whatever size."""
    return 0 <= facts.db_used <= max(64 * 1024, 5 * facts.db_page)


class LogVerdict(NamedTuple):
    """What a log line says of a member's data. fresh means that the member started without data."""

    state: Literal["empty", "unusable", "removed", "unknown"]
    line: str
    fresh: bool = False


def log_verdict(facts: EtcdFacts) -> LogVerdict | None:
    """Return the data damage or the removal that etcd's log shows, or None."""
    lines = _lines(facts)
    database = matching(lines, "etcd_bbolt_in_stack")
    if matching(lines, "etcd_wal_not_copied"):
        return None
    for line in lines:
        if search(line, "etcd_removed"):
            return LogVerdict("removed", shown(line))
        if ahead := search(line, "etcd_leader_ahead"):
            if int(ahead["last"]) <= _FRESH_LOG < (facts.wal_end.commit if facts.wal_end else 0):
                continue  # that process had other files, as before its disk was mounted
            fresh = int(ahead["last"]) <= _FRESH_LOG and is_blank(facts)
            return LogVerdict("empty" if fresh else "unusable", shown(line), fresh)
        if search(line, "etcd_data_differs"):
            return LogVerdict("unknown", shown(line))
        if (search(line, *_UNUSABLE) or (database and search(line, "etcd_crash"))) and not search(
            line, "etcd_outer_cause"
        ):
            return LogVerdict("unknown" if search(line, "io_error") else "unusable", shown(line))
    return None


def short_wal(facts: EtcdFacts) -> str:
    """Return evidence that the WAL ends before what the database has applied, or "".

    etcd then takes each new entry for one that it already has. Without another member that sends the rest, it runs and
    never serves.
    """
    end = facts.wal_end.index if facts.wal_end else 0
    if facts.status is not None or not 0 < end < facts.db_index - _CAUGHT_UP_SOON:
        return ""
    return f"its write-ahead log ends at entry {end}, but its database is at {facts.db_index}: etcd ignores all writes"


def obstacle(facts: EtcdFacts) -> str:
    """Return the newest log line that keeps etcd from starting: a fatal error, or a wait for a lock.

    Return "" if there is none, or a later process has got past it.
    """
    for line in _lines(facts):
        if search(line, "etcd_elects"):
            break
        if search(line, "etcd_fatal") or (facts.blocked.lock and match_last_line("database_locked", (line,))):
            return shown(line)
    return ""


def _lines(facts: EtcdFacts) -> tuple[str, ...]:
    """Return the log lines since etcd last served, newest first; none if the data is newer than the log."""
    if facts.data_mtime > facts.log_mtime + _STALE_LOG:
        return ()
    newest = tuple(reversed(facts.log_tail))
    served = next((place for place, line in enumerate(newest) if search(line, "etcd_serves")), None)
    if served is not None:
        return newest[:served]  # errors from before it served did not block it
    if facts.status is not None:
        # A member that answers has started since these lines.
        return ()
    return (*newest, *reversed(facts.log_previous))


def shown(line: str) -> str:
    """Shorten a log line for the report."""
    line = line.split(',"stacktrace"', maxsplit=1)[0]  # Go's stack tells an operator nothing
    return excerpt(line)
