"""Times the calls of the command that end at once, beside those of 2.0.0, in processor time. Needs no lab.

PYTHONPATH=tests .venv/bin/python tests/bench/start.py RUNS
"""

from __future__ import annotations

import os
import statistics
import subprocess
import sys
import tempfile
from functools import partial
from pathlib import Path

from bench.run import BIN, ROOT, rounds, run

_RELEASE = "013472be"  # 2.0.0
# The arguments, and a part of the right answer.
_CALLS = {
    "--help": "commands:",
    "--version": "ansible-core",
    "diagnose --help": "--save-evidence",
    "diagnos": "did you mean",
    "diagnose --nope": "unrecognized arguments",
}


def _call(root: Path, words: str, folder: str) -> None:
    """Call the command of that tree. The warm-up writes its bytecode."""
    env = {**os.environ, "PYTHONPATH": f"{root}/src:{root}/collections", "PYTHONDONTWRITEBYTECODE": ""}
    argv = [BIN / "python", "-m", "kuberevive", *words.split()]
    done = subprocess.run(argv, cwd=folder, env=env, capture_output=True, text=True, check=False)
    if _CALLS[words] not in done.stdout + done.stderr:
        raise SystemExit(f"kuberevive {words} of {root} has answered:\n{done.stdout}{done.stderr}")


def main() -> None:
    """Print a Markdown table."""
    print("\n| `kuberevive` | processor time | 2.0.0 | ratio |\n|---|---|---|---|")
    with tempfile.TemporaryDirectory() as folder:
        run(["git", "archive", "-o", f"{folder}/old.tar", _RELEASE, "src", "plugins", "collections", "galaxy.yml"])
        run(["tar", "-C", folder, "-xf", f"{folder}/old.tar"])
        for words in _CALLS:
            used: dict[str, list[float]] = {}
            roots = {"ours": ROOT, "old": Path(folder)}
            rounds(int(sys.argv[1]), {name: partial(_call, root, words, folder) for name, root in roots.items()}, used)
            ours, old = (statistics.median(used[name]) for name in roots)
            print(f"| `{words}` | {ours:.2f} s | {old:.2f} s | {ours / old:.2f} |", flush=True)


if __name__ == "__main__":
    main()
