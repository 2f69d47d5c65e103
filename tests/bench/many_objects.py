"""Times a diagnosis with 500 Nodes, 300 ClusterRoles and 2,000 signing requests, and with ten times as many.

Prints the ratio of the times, the peak memory on both sides, and the vital checks without a result. Exits with 1 if a
target is missed.

PYTHONPATH=collections:tests .venv/bin/python tests/bench/many_objects.py [--profile current] [--runs 3] [--keep DIR]
"""

from __future__ import annotations

import argparse
import json
import os
import re
import statistics
import tempfile
import threading
import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from bench.run import BIN, ROOT, run

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.probe_script import LIMITS, assemble

SIZES = ((500, 300, 2000), (5000, 3000, 20000))  # Nodes, ClusterRoles, requests
_NODE_MB, _CONTROLLER_MB = 150, 400
_MARK = "KUBEREVIVE_BENCH"  # in the environment of the processes whose memory counts


@dataclass(frozen=True)
class Measured:
    """One size."""

    seconds: float
    node_seconds: float  # processor time of one probe on m1, which other load on the machine changes least
    node_mb: float
    controller_mb: float
    blind: tuple[str, ...]  # vital checks without a result


def _memory(mark: str, known: dict[str, bool]) -> float:
    """Return the MB used by all processes with that mark, also on lab nodes. Pages that forks share count once."""
    kib = 0
    for pid in filter(str.isdecimal, os.listdir("/proc")):
        with suppress(OSError):
            if pid not in known:
                known[pid] = f"{_MARK}={mark}\0".encode() in Path(f"/proc/{pid}/environ").read_bytes()
            if known[pid]:
                lines = Path(f"/proc/{pid}/smaps_rollup").read_text(encoding="utf-8").splitlines()
                kib += sum(int(line.split()[1]) for line in lines if line.startswith("Pss:"))
    return kib * 1024 / 1e6


def watched(
    argv: list[object], mark: str, stdin: str = "", env: dict[str, str] | None = None
) -> tuple[float, float, str]:
    """Seconds, peak MB of the processes with that mark, and the output."""
    peak, ended = [0.0], threading.Event()

    def watch() -> None:
        known: dict[str, bool] = {}
        while not ended.wait(0.2):
            peak[0] = max(peak[0], _memory(mark, known))

    watcher = threading.Thread(target=watch)
    watcher.start()
    began = time.monotonic()
    try:
        output = run(argv, check=False, env=env, stdin=stdin)
    finally:
        ended.set()
        watcher.join()
    return time.monotonic() - began, peak[0], output


def measure(lab: str, runs: int, folder: Path) -> Measured:
    """The terminal's report and report.json stay in the folder."""
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "inventory.yml").write_text(run([ROOT / "lab/lab", "inventory", "--name", lab]), encoding="utf-8")
    mark = str(os.getpid())
    diagnose = [BIN / "ansible-playbook", "-i", folder / "inventory.yml", "playbooks/diagnose.yml"]
    done = [watched([*diagnose, "-e", f"kuberevive_report_dir={folder}"], mark, env={_MARK: mark}) for _ in range(runs)]
    (folder / "terminal.txt").write_text(done[-1][2], encoding="utf-8")
    probe = [
        ROOT / "lab/lab",
        "exec",
        "--name",
        lab,
        "m1",
        "--",
        "env",
        f"{_MARK}=m1-{mark}",
        "sh",
        "-c",
        "sh -s; times",
    ]
    __, node_mb, answer = watched(probe, f"m1-{mark}", assemble(LIMITS))
    if not node_mb or "out nodes" not in answer:
        raise SystemExit("the probe was not seen running on m1")
    worked = sum(60 * float(m) + float(s) for m, s in re.findall(r"(\d+)m([\d.]+)s", answer.splitlines()[-1]))
    unknown = json.loads((folder / "report.json").read_text(encoding="utf-8"))["could_not_tell"]
    blind = tuple(f"{each['code']}@{each['host']}" for each in unknown if each["vital"])
    return Measured(statistics.median(each[0] for each in done), worked, node_mb, max(each[1] for each in done), blind)


def main() -> int:
    """Prints a Markdown table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--profile", default="current")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--name", default="bench", help="of the lab")
    parser.add_argument("--keep", type=Path, help="a directory for the reports")
    options = parser.parse_args()
    lab, name = ROOT / "lab/lab", ("--name", options.name)
    found: list[Measured] = []
    print(
        "| Nodes | ClusterRoles | CSRs | diagnosis | CPU on the node | its memory | controller | "
        "vital checks without a result |"
    )
    print("|---|---|---|---|---|---|---|---|")
    with tempfile.TemporaryDirectory() as scratch:
        try:
            run([lab, "up", *name, "--profile", options.profile, "--masters", 1, "--workers", 1])
            for nodes, roles, requests in SIZES:
                ballast = ("--nodes", nodes, "--cluster-roles", roles, "--csrs", requests)
                run([lab, "ballast", *name, *ballast])
                found.append(one := measure(options.name, options.runs, (options.keep or Path(scratch)) / str(nodes)))
                figures = (
                    f"{one.seconds:.1f} s | {one.node_seconds:.1f} s | {one.node_mb:.0f} MB | "
                    f"{one.controller_mb:.0f} MB"
                )
                print(f"| {nodes} | {roles} | {requests} | {figures} | {', '.join(one.blind) or 'none'} |", flush=True)
        finally:
            run([lab, "down", *name], check=False)
    small, large = found
    growth, linear = large.seconds / small.seconds, SIZES[1][0] / SIZES[0][0]
    print(f"\n{linear:.0f} times the objects take {growth:.1f} times as long ({options.runs} runs each)")
    work = large.node_seconds / small.node_seconds
    print(f"and {work:.1f} times the processor time on the node")
    fits = large.node_mb <= _NODE_MB and large.controller_mb <= _CONTROLLER_MB
    return 0 if max(growth, work) <= linear and fits and not large.blind else 1


if __name__ == "__main__":
    raise SystemExit(main())
