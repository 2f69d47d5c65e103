"""Times runs that cannot repair anything against a diagnosis of the same fault; `run.py dead_ends` calls it.

Prints a Markdown table. Exits with 1 if a run takes more than three times as long as its diagnosis. Where a component
runs but does not work, and its repair lacks a consent, the run may take 30 seconds in any case.

PYTHONPATH=collections:tests .venv/bin/python tests/bench/dead_ends.py RUNS PROFILE
"""

from __future__ import annotations

import json
import statistics
import sys
import tempfile
import time
from functools import partial
from pathlib import Path
from typing import NamedTuple

from bench.run import LAB, ROOT, inventory, lab, line, playbook, print_table, rounds, run

_MOST = 3  # times its diagnosis
_ANYWAY = 30  # seconds, for WITHOUT_CONSENT
_QUIET = 90  # seconds after which the restarts of such a fault no longer count as progress
_SHOWS = 25  # seconds after which systemd or the kubelet has tried a component more than once
_MANIFEST = "/etc/kubernetes/manifests/kube-apiserver.yaml"
_CONFIG = "/etc/containerd/config.toml"


class Fault(NamedTuple):
    """sh for one node."""

    node: str
    breaks: str
    mends: str


# The API server last, because the cluster needs the longest to come back from that.
FAULTS = {
    "nothing to repair": Fault(
        "w1",
        'at=$(command -v kubelet); echo "$at" >/root/at; mv "$at" /root/kubelet; systemctl restart kubelet',
        'mv /root/kubelet "$(cat /root/at)"; systemctl restart kubelet',
    ),
    "the runtime exits at once": Fault(
        "w1",
        f"cp {_CONFIG} /root/good; printf '[twice]\\n[twice]\\n' >>{_CONFIG}; ! systemctl restart containerd",
        f"cp /root/good {_CONFIG}; systemctl restart containerd",
    ),
    "consent needed": Fault(
        "m1",
        f"cp {_MANIFEST} /root/good; echo a,b,1 >/etc/kubernetes/tokens.csv; "
        "sed 's|^    - kube-apiserver$|&\\n"
        "    - --token-auth-file=/etc/kubernetes/tokens.csv|' /root/good >/root/bad; "
        f"mv /root/bad {_MANIFEST}; while pgrep -x kube-apiserver; do sleep 1; done",
        f"cp /root/good {_MANIFEST}",
    ),
}


# Faults of the lab. Each gets a new one, because only its repair mends it.
WITHOUT_CONSENT = {
    "encryption flag lost": "apiserver.encryption_flag_lost",
    "API address taken": "network.api_address_taken",
    "rule of CoreDNS removed": "rbac.addon_rule_removed",
    "large packets lost": "network.large_packets_lost",
}


def on(node: str, script: str) -> None:
    """As root."""
    run([ROOT / "lab" / "lab", "exec", "--name", LAB, node, "--", "sh", "-c", script])


def broken(path: Path, book: str, folder: Path) -> None:
    """One playbook. A run that has crashed, or has repaired something, would be measured for the wrong thing."""
    (folder / "report.json").unlink(missing_ok=True)
    said = playbook(path, book, folder, check=False)
    report = json.loads((folder / "report.json").read_text(encoding="utf-8"))
    if report["state"] != "broken" or "Verdict:" not in said or any(s["state"] == "done" for s in report["done"]):
        raise SystemExit(f"{book} did not end as expected:\n{said}")
    print(said, file=sys.stderr)


def fresh_lab(folder: Path) -> Path:
    """Start a lab in place of the earlier one, and return its inventory."""
    lab("down")
    lab("up", "--profile", sys.argv[2], "--masters", "1", "--workers", "1")
    return inventory(folder, 2)


def timed(title: str, path: Path, folder: Path, least: int = 0) -> tuple[str, bool]:
    """Return the row of the table, and whether the run has kept its limit."""
    books = {book: partial(broken, path, book, folder) for book in ("diagnose.yml", "recover_power_loss.yml")}
    diagnosis, ours = rounds(int(sys.argv[1]), dict(books), is_warm=True).values()
    is_in_time = statistics.median(ours) <= max(least, _MOST * statistics.median(diagnosis))
    return line(f"recover-power-loss, {title}", ours, diagnosis, "diagnose"), is_in_time


def main() -> None:
    """Time FAULTS on one lab, and each of WITHOUT_CONSENT on its own."""
    results = []
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        path = fresh_lab(folder)
        for title, fault in FAULTS.items():
            on(fault.node, fault.breaks)
            time.sleep(_SHOWS)
            results.append(timed(title, path, folder))
            on(fault.node, fault.mends)
        for title, fault_name in WITHOUT_CONSENT.items():
            path = fresh_lab(folder)
            lab("break", "addon.dns_on_one_node")  # so that both nodes have a pod to ask
            lab("break", fault_name)
            time.sleep(_QUIET)
            results.append(timed(title, path, folder, _ANYWAY))
    print_table([row for row, __ in results])
    if not all(is_in_time for __, is_in_time in results):
        raise SystemExit(f"a run took more than {_MOST} times as long as its diagnosis")


if __name__ == "__main__":
    main()
