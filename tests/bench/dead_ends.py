"""Times runs that cannot repair anything against a diagnosis of the same fault; `run.py dead_ends` calls it.

Prints a Markdown table. Exits with 1 if a run takes more than three times as long as its diagnosis.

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


def main() -> None:
    """All on one lab."""
    lab("down")
    lab("up", "--profile", sys.argv[2], "--masters", "1", "--workers", "1")
    rows, ratios = [], []
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        path = inventory(folder, 2)
        books = {book: partial(broken, path, book, folder) for book in ("diagnose.yml", "recover_power_loss.yml")}
        for title, fault in FAULTS.items():
            on(fault.node, fault.breaks)
            time.sleep(_SHOWS)
            diagnosis, ours = rounds(int(sys.argv[1]), dict(books), is_warm=True).values()
            rows.append(line(f"recover-power-loss, {title}", ours, diagnosis, "diagnose"))
            ratios.append(statistics.median(ours) / statistics.median(diagnosis))
            on(fault.node, fault.mends)
    print_table(rows)
    if max(ratios) > _MOST:
        raise SystemExit(f"a run took more than {_MOST} times as long as its diagnosis")


if __name__ == "__main__":
    main()
