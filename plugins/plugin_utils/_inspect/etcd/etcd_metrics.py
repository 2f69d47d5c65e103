"""What etcd's metrics say of its disk and its leaders since the process started."""

from __future__ import annotations

import re
from dataclasses import dataclass

__all__ = ["Fsyncs", "read_fsyncs"]

_BUCKET = re.compile(r'^etcd_disk_wal_fsync_duration_seconds_bucket\{le="([^"]+)"\} (\S+)$', re.MULTILINE)
_COMMITS = re.compile(_BUCKET.pattern.replace("wal_fsync", "backend_commit"), re.MULTILINE)
_CHANGES = re.compile(r"^etcd_server_leader_changes_seen_total (\S+)$", re.MULTILINE)
_STARTED = re.compile(r"^process_start_time_seconds (\S+)$", re.MULTILINE)
_SLOW = "0.512"  # seconds, a bound of the histogram: half of the time after which others elect a new leader


@dataclass(frozen=True)
class Fsyncs:
    """How long the disk took to store what etcd wrote to its WAL, and to its database."""

    count: int
    # longer than half a second
    slow: int
    # seconds: the bound of the bucket with the 99th percentile
    p99: str
    leader_changes: int
    # epoch seconds the process started; 0: not reported
    started: int = 0
    # of the database, which may be on another disk
    commits: int = 0
    slow_commits: int = 0


def read_fsyncs(text: str) -> Fsyncs | None:
    """Parse disk latencies and leader changes from etcd's metrics; return None if the histogram is missing."""
    # A long number has an exponent.
    buckets, commits = ({border: int(float(n)) for border, n in each.findall(text)} for each in (_BUCKET, _COMMITS))
    if _SLOW not in buckets or "+Inf" not in buckets:
        return None
    count = buckets["+Inf"]
    changes, started = _CHANGES.search(text), _STARTED.search(text)
    return Fsyncs(
        count,
        count - buckets[_SLOW],
        next(border for border, number in buckets.items() if number >= 0.99 * count),
        int(float(changes[1])) if changes else 0,
        int(float(started[1])) if started else 0,
        *((commits["+Inf"], commits["+Inf"] - commits[_SLOW]) if {_SLOW, "+Inf"} <= set(commits) else ()),
    )
