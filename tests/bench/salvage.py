"""Measures how salvage time grows with a real etcd 3.6 database that has 1 in 100 pages zeroed. Needs no lab.

PYTHONPATH=collections:tests:lab .venv/bin/python tests/bench/salvage.py [MIB...]
"""

from __future__ import annotations

import base64
import random
import resource
import shutil
import sys
import tempfile
import time
from collections import deque
from functools import partial
from pathlib import Path

from builders.real_etcd import running

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.salvage import examine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.stream import Files, Stream

_PAGE, _OBJECT = 4096, 7000  # bytes


def _fill(data: Path, size: int) -> None:
    value = base64.b64encode(b"k8s:enc:" + random.Random(1).randbytes(_OBJECT)).decode()
    with running("3.6", data, f"--quota-backend-bytes={4 << 30}") as etcd:
        while (database := data / "member/snap/db").stat().st_size < size:
            names = (f"/registry/secrets/shop/{database.stat().st_size}-{time.time_ns()}-{n}" for n in range(100))
            puts = [
                {"request_put": {"key": base64.b64encode(name.encode()).decode(), "value": value}} for name in names
            ]
            if not etcd.ask("kv/txn", success=puts).get("succeeded"):
                raise SystemExit("etcd did not take the objects")


def _measure(file: Path) -> str:
    size, chance = file.stat().st_size, random.Random(2)
    with file.open("r+b") as database:
        for page in chance.sample(range(2, size // _PAGE), size // _PAGE // 100):
            database.seek(page * _PAGE)
            database.write(bytes(_PAGE))

    def read(take) -> None:
        with file.open("rb") as database:
            take(Stream(iter(partial(database.read, 1 << 18), b"")))

    began = time.process_time()
    remains = examine(Files(size, (), read))
    remains.write(0, lambda _, chunks: deque(chunks, 0))
    took, memory = time.process_time() - began, resource.getrusage(resource.RUSAGE_SELF).ru_maxrss // 1000
    return (
        f"| {size >> 20} MiB | {remains.summary().objects} | {took:.1f} s | {took / size * (1 << 30):.1f} s | "
        f"{memory} MB |"
    )


def main() -> None:
    print("| database | objects saved | processor time | for each GiB | peak memory |\n|---|---|---|---|---|")
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for mib in sorted(map(int, sys.argv[1:] or (256, 1024, 2048))):
            _fill(folder / "data", mib << 20)
            print(_measure(Path(shutil.copy(folder / "data/member/snap/db", folder))), flush=True)


if __name__ == "__main__":
    main()
