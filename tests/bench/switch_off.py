"""`kuberevive shutdown` beside poweroff on all nodes at once, and beside a power cut. See docs/shutdown.md.

PYTHONPATH=collections:lab:tests .venv/bin/python tests/bench/switch_off.py LAB [ROUNDS [ROUNDS_OF_THE_OTHERS]]

LAB is a running lab with the layout shop or site. Each round is appended to tests/results/switch_off.csv, or to
switch_off_site.csv, and a later call only plays the rounds that are missing there. Nothing repairs the cluster after
the power is back.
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
from pathlib import Path

from kr_lab import power
from kr_lab.host import each
from kr_lab.orders import place_order, steady_load
from kr_lab.state import Lab, load
from scenarios import switching
from scenarios.results import RESULTS
from scenarios.site_database import await_whole, patch_spec, unclean_servers

Row = dict[str, int]


def _ours(lab: Lab) -> None:
    run = switching.launch(lab, switching.command(lab, "--within", "120s", "--yes"))
    print(run.communicate()[0], f"exit code {run.returncode}", flush=True)


_WAYS: dict[str, Callable[[Lab], object]] = {
    "kuberevive": _ours,
    "poweroff": lambda lab: each(partial(switching.plain_poweroff, lab), lab.nodes),
    "cut": lambda lab: power.cut(lab, lab.nodes),
}


def _switch_off(lab: Lab, way: str) -> Row:
    inits, load_before = [switching.init_of(lab, node) for node in lab.nodes], os.getloadavg()[0]
    began = time.monotonic()
    with ThreadPoolExecutor(1) as beside:
        stopping = beside.submit(_WAYS[way], lab)
        switching.until(lambda: not any(init.exists() for init in inits), 600, "all nodes to be off")
        off = time.monotonic() - began
    stopping.result()
    return {"load": round(load_before), "off_s": round(off)}


def _switch_on(lab: Lab) -> float:
    """Give the power back, and return the time of that."""
    power.cut(lab, lab.nodes)
    began = time.monotonic()
    power.start(lab, lab.nodes)
    return began


def _round_of_shop(lab: Lab, way: str) -> Row:
    switching.add_postgres(lab)
    row = _switch_off(lab, way)
    ended = switching.stopped(lab)
    began = _switch_on(lab)
    lost_lines = switching.await_shop(lab)
    return {
        **row,
        "serves_s": round(time.monotonic() - began),
        "postgres_clean": int(ended.is_postgres_clean),
        "writer_clean": int(ended.is_writer_clean),
        "lost_rows": switching.lost_rows(lab),
        "lost_lines": lost_lines,
    }


def _round_of_site(lab: Lab, way: str) -> Row:
    before = await_whole(lab)
    patch_spec(lab, {"smartShutdownTimeout": 180})  # the primary waits for its clients
    with steady_load(lab) as orders:
        switching.until(lambda: orders.acknowledged >= 20, 60, "the first orders")
        row = _switch_off(lab, way)
        unclean = unclean_servers(lab)
        began = _switch_on(lab)
        switching.until(lambda: not place_order(lab), 900, "an order")
        serves = time.monotonic() - began
        after = await_whole(lab)
    assert not after.two_primaries, after.text()
    return {
        **row,
        "serves_s": round(serves),
        "primary_clean": int(before.primaries[0] not in unclean),
        "replica_clean": int(before.replicas[0] not in unclean),
        "failovers": int(after.primaries != before.primaries),
        "lost_orders": (after.lost or 0) - (before.lost or 0),  # known, because the site is whole
    }


# A layout -> its round, and the file of its results.
_LAYOUTS = {"shop": (_round_of_shop, "switch_off.csv"), "site": (_round_of_site, "switch_off_site.csv")}


def _rows(results: Path, way: str) -> list[dict[str, str]]:
    lines = results.read_text().splitlines() if results.exists() else []
    return [row for row in csv.DictReader(lines) if row["way"] == way]


def _summary(rows: list[dict[str, str]]) -> str:
    """Return the median and the span of each time, and the sum of each count."""
    parts = []
    for name in list(rows[0])[3:]:
        values = [int(row[name]) for row in rows]
        if name.endswith("_s"):
            parts.append(f"{name} {statistics.median(values):.0f} ({min(values)} to {max(values)})")
        else:
            parts.append(f"{name} {sum(values)}")
    return f"{len(rows)} rounds: {', '.join(parts)}"


def main(name: str, ours: str = "10", others: str = "10") -> None:
    lab = load(name)
    play_round, file = _LAYOUTS[lab.layout]
    results = RESULTS / file
    wanted = {way: int(ours if way == "kuberevive" else others) for way in _WAYS}
    while due := [way for way in _WAYS if len(_rows(results, way)) < wanted[way]]:
        way = min(due, key=lambda way: len(_rows(results, way)) / wanted[way])  # in turn
        row = {"way": way, "nodes": f"{lab.masters}+{lab.workers}", **play_round(lab, way)}
        with results.open("a") as table:
            if not table.tell():
                print(*row, sep=",", file=table)
            print(*row.values(), sep=",", file=table)
    for way in _WAYS:
        if rows := _rows(results, way):
            print(f"{way}, {_summary(rows)}")


if __name__ == "__main__":
    main(*sys.argv[1:])
