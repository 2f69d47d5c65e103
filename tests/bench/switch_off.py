"""`kuberevive shutdown` beside poweroff on all nodes at once, and beside a power cut. See docs/shutdown.md.

PYTHONPATH=collections:lab:tests .venv/bin/python tests/bench/switch_off.py LAB [ROUNDS [ROUNDS_OF_THE_OTHERS]]

LAB is a running lab with the layout shop. Each round is appended to tests/results/switch_off.csv, and a later call
only plays the rounds that are missing there. Nothing repairs the cluster after the power is back.
"""

from __future__ import annotations

import csv
import os
import statistics
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from kr_lab import power
from kr_lab.host import each
from kr_lab.state import Lab, load
from scenarios import switching

RESULTS = switching.ROOT / "tests/results/switch_off.csv"
_COLUMNS = ("way", "nodes", "load", "off_s", "serves_s", "postgres_clean", "writer_clean", "lost_rows", "lost_lines")


def _ours(lab: Lab) -> None:
    run = switching.launch(lab, switching.command(lab, "--within", "120s", "--yes"))
    print(run.communicate()[0], f"exit code {run.returncode}", flush=True)


_WAYS: dict[str, Callable[[Lab], object]] = {
    "kuberevive": _ours,
    "poweroff": lambda lab: each(partial(switching.plain_poweroff, lab), lab.nodes),
    "cut": lambda lab: power.cut(lab, lab.nodes),
}


def _round(lab: Lab, way: str) -> list[object]:
    inits, load_before = [switching.init_of(lab, node) for node in lab.nodes], os.getloadavg()[0]
    began = time.monotonic()
    with ThreadPoolExecutor(1) as beside:
        stopping = beside.submit(_WAYS[way], lab)
        switching.until(lambda: not any(init.exists() for init in inits), 600, "all nodes to be off")
        off = time.monotonic() - began
    stopping.result()
    ended = switching.stopped(lab)
    power.cut(lab, lab.nodes)
    began = time.monotonic()
    power.start(lab, lab.nodes)
    lost_lines = switching.await_shop(lab)
    times = (f"{seconds:.0f}" for seconds in (load_before, off, time.monotonic() - began))
    clean = int(ended.is_postgres_clean), int(ended.is_writer_clean)
    return [way, f"{lab.masters}+{lab.workers}", *times, *clean, switching.lost_rows(lab), lost_lines]


def _rows(way: str) -> list[dict[str, str]]:
    return [row for row in csv.DictReader(RESULTS.read_text().splitlines()) if row["way"] == way]


def _summary(way: str) -> str:
    rows = _rows(way)
    values = {name: [int(row[name]) for row in rows] for name in _COLUMNS[3:]}
    clean = (f"{sum(values[name])} of {len(rows)}" for name in ("postgres_clean", "writer_clean"))
    times = (values[name] for name in ("off_s", "serves_s"))
    spans = (f"{statistics.median(all_):.0f} s ({min(all_)} to {max(all_)})" for all_ in times)
    return f"| {way} | {' | '.join(clean)} | {sum(values['lost_rows'] + values['lost_lines'])} | {' | '.join(spans)} |"


def main(name: str, ours: str = "10", others: str = "10") -> None:
    lab = load(name)
    switching.add_postgres(lab)
    if not RESULTS.exists():
        RESULTS.write_text(",".join(_COLUMNS) + "\n")
    wanted = {way: int(ours if way == "kuberevive" else others) for way in _WAYS}
    while due := [way for way in _WAYS if len(_rows(way)) < wanted[way]]:
        row = _round(lab, min(due, key=lambda way: len(_rows(way)) / wanted[way]))  # in turn
        with RESULTS.open("a") as results:
            print(*row, sep=",", file=results)
    print("| way | PostgreSQL stopped cleanly | the writer did | lost | until all is off | until the shop serves |")
    print("|---|---|---|---|---|---|", *(_summary(way) for way in _WAYS if _rows(way)), sep="\n")


if __name__ == "__main__":
    main(*sys.argv[1:])
