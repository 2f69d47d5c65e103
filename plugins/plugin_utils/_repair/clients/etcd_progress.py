"""Watches a starting etcd member receive or load its database, before it answers."""

from __future__ import annotations

import time
from contextlib import suppress

from ansible.errors import AnsibleError

from ..work import Work

__all__ = ["EtcdProgress"]

_BETWEEN = 2  # seconds between two polls of the node
_STEP = 16 << 20  # bytes; the database of a running member grows by less within a time limit


class EtcdProgress:
    """A progress callback for waiting.wait(). size is the bytes of the database that a new member is to receive."""

    def __init__(self, work: Work, host: str, data_dir: str, size: int = 0) -> None:
        self._work, self._host, self._data_dir, self._size = work, host, data_dir, size
        self._best = {"stored": 0, "loaded": 0}
        self._pids: set[str] = set()
        self._due = time.monotonic() + _BETWEEN

    def __call__(self) -> bool:
        """Return whether the member has stored or loaded more than ever before. A crash loop is no progress."""
        if not self._data_dir or time.monotonic() < self._due:
            return False
        self._due = time.monotonic() + _BETWEEN
        values: dict[str, str] = {}
        with suppress(AnsibleError):  # the wait ends by itself then
            values = self._work.pipe("etcd_progress.sh", {"data_dir": self._data_dir}, 30, at=self._host).values
        self._pids.update(values.get("pid", "").split())
        now = {name: int(text) if (text := values.get(name, "")).isdigit() else 0 for name in self._best}
        further = [name for name in now if now[name] >= self._best[name] + _STEP]
        self._best.update({name: now[name] for name in further})
        if "stored" in further and now["stored"] < self._size:
            self._work.progress(self._host, "etcd receives the database", now["stored"], self._size)
        elif "loaded" in further:
            self._work.progress(self._host, "etcd loads the database", now["loaded"], now["stored"])
        return bool(further)

    @property
    def restarts(self) -> str:
        """Return advice to append to an error if etcd was restarted during the wait, else ""."""
        if len(self._pids) < 2:
            return ""
        return (
            f"; etcd on {self._host} was restarted meanwhile: if the kubelet did that, because the database takes "
            "longer than its probes allow, raise their failureThreshold in the manifest of etcd"
        )
