"""Times a recovery or renewal by Kuberevive and by reference scripts, each on a fresh lab with the same fault.

Prints a Markdown table; run.py calls it.

PYTHONPATH=collections:tests .venv/bin/python tests/bench/repairs.py RUNS PROFILE recovery|incident|renewal

A recovery ends when CoreDNS answers, a renewal when nodes and leaders renew their leases (wait_well.sh). Kuberevive
runs as it does by default, and its time includes its own verification.
"""

from __future__ import annotations

import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from bench.run import (
    HERE,
    LAST_RELEASE,
    inventory,
    lab,
    line,
    playbook,
    playbooks_of,
    print_table,
    run,
    ssh_config,
)

Repair = Callable[[Path, Path], object]  # with the inventory and the configuration of ssh
Times = dict[str, list[float]]  # by contender
_LIMITED = ("timeout", "600")  # the yardsticks would wait for ever


def timed(fault: str, contenders: dict[str, Repair], folder: Path, runs: int, profile: str, *, is_alive: bool) -> Times:
    """Time each contender from the fault to the finish line.

    With is_alive, start the clock when the cluster is healthy again, DNS included.
    """
    took: Times = {}
    for _ in range(runs):
        for name, repair in contenders.items():
            lab("down")
            lab("up", "--profile", profile)
            lab("break", fault)
            path, config = inventory(folder, 4), ssh_config(folder)
            if is_alive:
                run([HERE / "wait_well.sh", config, 600, "dns"])
            start = time.monotonic()
            repair(path, config)
            run([HERE / "wait_well.sh", config, 600, "" if is_alive else "dns"])
            took.setdefault(name, []).append(time.monotonic() - start)
            print(f"{name}: {took[name][-1]:.1f} s", file=sys.stderr, flush=True)
    return took


def recovery(folder: Path, runs: int, profile: str) -> list[str]:
    """Of incident.power_loss."""
    contenders: dict[str, Repair] = {
        "ours": lambda path, config: playbook(path, "recover_power_loss.yml", folder),
        "oracle": lambda path, config: run([*_LIMITED, HERE / "oracle.sh", config]),
        "by the book": lambda path, config: run([*_LIMITED, HERE / "by_the_book.sh", config]),
    }
    took = timed("incident.power_loss", contenders, folder, runs, profile, is_alive=False)
    return [line(f"recovery, {profile}", took["ours"], took[name], name) for name in ("oracle", "by the book")]


def incident(folder: Path, runs: int, profile: str) -> list[str]:
    """Compare the recovery from incident.power_loss with that of the last release."""
    book, former = "recover_power_loss.yml", playbooks_of(LAST_RELEASE, folder)
    contenders: dict[str, Repair] = {
        "ours": lambda path, config: playbook(path, book, folder),
        "former": lambda path, config: former(path, book),
    }
    took = timed("incident.power_loss", contenders, folder, runs, profile, is_alive=False)
    return [line(f"recovery, {profile}", took["ours"], took["former"], f"that of {LAST_RELEASE}")]


def renewal(folder: Path, runs: int, profile: str) -> list[str]:
    """All certificates of a cluster that keeps running."""
    contenders: dict[str, Repair] = {
        "ours": lambda path, config: playbook(path, "renew_certificates.yml", folder),
        "oracle": lambda path, config: run([*_LIMITED, HERE / "oracle_renewal.sh", config]),
    }
    took = timed("pki.certs_near_expiry", contenders, folder, runs, profile, is_alive=True)
    return [line(f"renewal of a running cluster, {profile}", took["ours"], took["oracle"], "oracle")]


def main() -> None:
    """The one that is named."""
    with tempfile.TemporaryDirectory() as folder:
        bench = {"recovery": recovery, "incident": incident, "renewal": renewal}[sys.argv[3]]
        rows = bench(Path(folder), int(sys.argv[1]), sys.argv[2])
    print_table(rows)


if __name__ == "__main__":
    main()
