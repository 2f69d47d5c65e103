"""Times what the control machine reads of a backup, in processor time. Needs no lab: the archive is synthetic.

PYTHONPATH=collections:tests .venv/bin/python tests/bench/backup_reading.py RUNS [PROFILE [MB]]
"""

from __future__ import annotations

import random
import statistics
import sys
import tempfile
import time
from collections import deque
from collections.abc import Callable
from pathlib import Path

from builders.backups import INDEX, Key, stored
from builders.snapshots import snapshot_of
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.directory import Directory
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.store import opened
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.backup import Backup
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd.restore import whole_backup
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.transfer.archived import reopened
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore

_OBJECT = 7000  # bytes


def _backup(folder: Path, size: int) -> Backup:
    value = b"k8s\0" + random.Random(1).randbytes(_OBJECT)
    data = snapshot_of(*((b"/registry/secrets/shop/%d" % number, value) for number in range(size // _OBJECT)))
    place, key = Directory(str(folder / "backups")), Key(folder / "key")
    name = stored(place, key, INDEX, data)
    with opened(place, name, key.path) as unpacker:
        return Backup(place.location, name, unpacker.index, key.path)


def _open(work: Work, backup: Backup) -> None:
    with reopened(backup):
        pass


def _find_pods(work: Work, backup: Backup) -> None:
    if why := whole_backup.placed_in_backup(work, backup).unread:
        raise SystemExit(why)
    whole_backup.verify_backup(work, backup)


def _copy(work: Work, backup: Backup) -> None:
    with reopened(backup) as unpacker:
        deque(unpacker.member(backup.index.snapshot), 0)


_READINGS: dict[str, Callable[[Work, Backup], None]] = {
    "read the index": _open,
    "verify all of it": whole_backup.verify_backup,
    "verify all of it, and find its pods": _find_pods,
    "read the snapshot for its copy": _copy,
}


def main() -> None:
    """Print a Markdown table."""
    runs, size = int(sys.argv[1]), int((sys.argv[3:] or ["100"])[0]) * 1_000_000
    took: dict[str, list[float]] = {name: [] for name in _READINGS}
    with tempfile.TemporaryDirectory() as folder:
        backup = _backup(Path(folder), size)
        for _ in range(runs):
            for name, read in _READINGS.items():
                work = Work(lambda *_: "")
                work.store, work._vars = RunStore(Path(tempfile.mkdtemp(dir=folder))), {"groups": {}}
                began = time.process_time()
                read(work, backup)
                took[name].append(time.process_time() - began)
    print(f"\n| a snapshot of {backup.index.snapshot.size // 1_000_000} MB | processor time |\n|---|---|")
    for name, seconds in took.items():
        print(f"| {name} | {statistics.median(seconds):.2f} s |")


if __name__ == "__main__":
    main()
