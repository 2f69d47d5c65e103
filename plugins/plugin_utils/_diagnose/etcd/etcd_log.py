"""What the last log lines of an etcd member say of its data, and of what else keeps it from starting. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Literal, NamedTuple

from ..._inspect.etcd.etcd import EtcdFacts
from ..._inspect.excerpt import excerpt
from ..edits.failure_rules import match_last_line

__all__ = [
    "LogVerdict",
    "has_more",
    "inconsistent_consent",
    "is_blank",
    "is_database_damaged",
    "is_denied",
    "is_electing",
    "is_inconsistent",
    "is_rolled_back",
    "log_verdict",
    "obstacle",
    "short_wal",
    "shown",
]

_INCONSISTENT = "etcd.data_inconsistent=HOST"  # a consent
_FRESH_LOG = 20  # a raft log that begins again holds only its own configuration entries
_STALE_LOG = 120  # seconds; data written so long after the last log line makes that line stale
_CAUGHT_UP_SOON = 10  # entries; a member that waits for its first write tries another one every seven seconds

_REMOVED = re.compile(r"the member has been permanently removed from the cluster")
_AHEAD = re.compile(r"tocommit\((\d+)\) is out of range \[lastIndex\((\d+)\)\]")
_BEHIND = re.compile(r"state\.commit \d+ is out of range \[")  # of its own WAL
# The member has committed an entry that the leader does not know: the others have lost it.
_CONFLICT = re.compile(r"entry \d+ conflict with committed entry \[committed\(\d+\)\]")
# Database errors, not WAL errors.
_DATABASE = re.compile(
    r"freepages: failed to get all reachable pages|invalid freelist page"
    r"|Page expected to be: \d+, but self identifies as"
    r"|page \d+ already freed|file size too small|invalid database|invalid page type: \d+: "
    r"|pgid \(?\d+\)? above high water mark"
    r"|(?:failed to|cannot) open database.*checksum error"
    r"|mvcc: cannot unmarshal event|failed to [Uu]nmarshal (?:mvccpb\.KeyValue|lease proto item)"
)
_UNUSABLE = re.compile(
    r"walpb: crc mismatch|failed to read WAL, cannot be repaired|wal: max entry size limit exceeded"
    r"|cannot use none as id"
    r"|failed to recover v3 backend from snapshot|failed to find database snapshot file|wal: file not found"
    r"|failed to repair WAL|failed to recover store from backend"
    r'|(?:etcdmain: |"discovery failed","error":")(?:proto|wal): '  # whatever its first reading of the WAL meets
    # The next line is for etcd 3.4.
    r"|read wal error .* cannot be repaired|WAL error .* cannot be repaired|recovering backend from snapshot error"
    rf"|applied\(\d+\) is out of range \[prevApplied|{_CONFLICT.pattern}|{_BEHIND.pattern}|{_DATABASE.pattern}"
)
# Its data differs from that of the others, and it is unknown whose is right.
_DIFFERS = re.compile(
    r"checkInitialHashKV failed|data inconsistency (?:detected )?with peers|data inconsistency detected"
)
# Logged before "failed to repair WAL": it could not keep a copy of a WAL that may only be torn.
_NO_COPY = re.compile(
    r"failed to (?:create backup|copy).*(?:no space|quota exceeded|read-only|too many open|permission denied)"
    r"|could not repair .*, failed to (?:create backup|copy|truncate|sync) file"  # etcd 3.4 does not say why
)
# Causes outside the data, which etcd appends to the same messages: a full disk keeps it from repairing a torn WAL.
_OUTER = re.compile(
    r"no space left on device|disk quota exceeded|read-only file system|too many open files|permission denied"
    r"|cannot allocate memory"
)
_RAFT = re.compile(r"is out of range \[|conflict with committed entry|cannot use none as id")  # panics about the log
# With bbolt in the stack trace, these crashes mean a truncated database or overwritten pages.
_FAULT = re.compile(r"\[signal SIG(BUS|SEGV)|^panic: ")
_FATAL = re.compile(r'"level":"(?:fatal|panic)"|^panic: | C \| ')
_DENIED = re.compile(r"permission denied|error listing data dir")  # etcd 3.4 does not say why
_ELECTS = re.compile(r"is starting a new election at term")  # so it has its addresses, its database and its data
_SERVES = re.compile(r"ready to serve client requests|serving client traffic")


def is_electing(facts: EtcdFacts) -> bool:
    """Return whether a member has looked for a leader, by its newest log."""
    return any(_ELECTS.search(line) for line in facts.log_tail)


def is_denied(line: str) -> bool:
    """Return whether this fatal line may be about file permissions."""
    return bool(_DENIED.search(line))


def is_inconsistent(evidence: Iterable[str]) -> bool:
    """Return whether etcd exits because its data differs from that of a peer."""
    return any(_DIFFERS.search(line) for line in evidence)


def inconsistent_consent(host: str) -> str:
    """Return the consent by which the operator gives up the data of that host's member."""
    return _INCONSISTENT.replace("HOST", host)


def is_rolled_back(evidence: Iterable[str]) -> bool:
    """Return whether a member lacks what it had acknowledged, by these lines of its log."""
    return any(_AHEAD.search(line) or _BEHIND.search(line) for line in evidence)


def is_database_damaged(evidence: Iterable[str]) -> bool:
    """Return whether the log lines show that etcd could not read the database itself."""
    return any(_DATABASE.search(line) or (_FAULT.search(line) and not _RAFT.search(line)) for line in evidence)


def has_more(evidence: Iterable[str]) -> bool:
    """Return whether the log lines show that the member has changes that the quorum lacks."""
    return any(_CONFLICT.search(line) for line in evidence)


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
    database = any("go.etcd.io/bbolt." in line for line in lines)  # in the stack
    if any(_NO_COPY.search(line) for line in lines):
        return None
    for line in lines:
        if _REMOVED.search(line):
            return LogVerdict("removed", shown(line))
        if ahead := _AHEAD.search(line):
            fresh = int(ahead.group(2)) <= _FRESH_LOG and is_blank(facts)
            return LogVerdict("empty" if fresh else "unusable", shown(line), fresh)
        if _DIFFERS.search(line):
            return LogVerdict("unknown", shown(line))
        if (_UNUSABLE.search(line) or (database and _FAULT.search(line))) and not _OUTER.search(line):
            return LogVerdict("unknown" if "input/output error" in line else "unusable", shown(line))
    return None


def short_wal(facts: EtcdFacts) -> str:
    """Return evidence that the WAL ends before what the database has applied, or "".

    etcd then takes each new entry for one that it already has. Without another member that sends the rest, it runs and
    never serves.

    So without another member that sends it the rest, it runs and never serves.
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
        if _ELECTS.search(line):
            break
        if _FATAL.search(line) or (facts.blocked.lock and match_last_line("database_locked", (line,))):
            return shown(line)
    return ""


def _lines(facts: EtcdFacts) -> tuple[str, ...]:
    """Return the log lines since etcd last served, newest first; none if the data is newer than the log."""
    if facts.data_mtime > facts.log_mtime + _STALE_LOG:
        return ()
    newest = tuple(reversed(facts.log_tail))
    served = next((place for place, line in enumerate(newest) if _SERVES.search(line)), None)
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
