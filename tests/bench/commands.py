"""Times each command on few and on many pretended hosts, beside a diagnosis. Prints a Markdown table; run.py calls it.

PYTHONPATH=collections:tests .venv/bin/python tests/bench/commands.py RUNS

Pretended hosts only answer an inspection, so a command that changes something runs with --check.
"""

from __future__ import annotations

import statistics
import sys
import tempfile
from functools import partial
from pathlib import Path

from bench.run import BIN, pretended, run, seconds

_HOSTS = (4, 40)
_READING = ("diagnose", "check-reboot", "certificate-report", "evidence", "runs", "plan", "verify")
_CHANGING = (
    *("recover", "repair-reboot", "repair-host", "renew-certificates", "repair-kubelet", "repair-etcd-member"),
    *("restore-etcd", "sync-encryption-config", "repair-access", "fix-apiserver-probes", "shutdown"),
)


def main() -> None:
    """Time them all."""
    calls = [*([name] for name in _READING), *([name, "--check"] for name in _CHANGING)]
    took: dict[str, list[float]] = {" ".join(words): [] for words in calls}
    with tempfile.TemporaryDirectory() as folder:
        for hosts in _HOSTS:
            options = ["-i", pretended(Path(folder), hosts), "-e", f"kuberevive_report_dir={folder}"]
            for words in calls:
                argv = [BIN / "python", "-m", "kuberevive", *words, *options]
                call = partial(run, argv, check=False, env={"PYTHONPATH": "src:collections"})
                if "inspect" not in call() and words != ["runs"]:  # also the warm-up
                    raise SystemExit(f"{' '.join(words)} has inspected no node")
                took[" ".join(words)].append(statistics.median(seconds(call) for _ in range(int(sys.argv[1]))))
    print(f"\n| command | {' | '.join(f'{hosts} hosts | ÷ diagnose' for hosts in _HOSTS)} |\n|---|---|---|---|---|")
    for name, each in took.items():
        cells = (f"{own:.1f} s | {own / other:.2f}" for own, other in zip(each, took["diagnose"], strict=True))
        print(f"| `{name}` | {' | '.join(cells)} |")


if __name__ == "__main__":
    main()
