"""Times the tail of scenarios: from the end of the last repair until the run has seen the cluster work.

PYTHONPATH=collections:tests:lab .venv/bin/python -m bench.tails [--profile P] [--labs N] [--commit C] [SCENARIO …]

Each scenario breaks a new lab, and its playbook runs once with its consents. A restart that only ends a back-off
is part of the tail. --commit runs the playbooks of that commit. Prints a Markdown table, the longest first.
"""

from __future__ import annotations

import argparse
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from datetime import datetime, timezone
from functools import partial
from pathlib import Path

from bench.run import unpacked
from scenarios import phases
from scenarios.runs import LIMIT, command, ends_backoff, environment, report_of
from scenarios.story import ROOT, Story, all_stories

# Scenarios that leave a component or an add-on in back-off, or that start the control plane again.
SLOW = (
    *("address-changed", "address-half-changed", "bad-edits", "ca-expired", "compound-1-31", "data-dir-unmounted"),
    *("encryption-flag-lost", "etcd-generated", "failed-join", "firewall-everywhere", "one-master", "rebooted"),
    *("roles-deleted", "upgraded"),
)
_NO_REPAIR = ("kubelet_backoff_reset", "controller_backoff_reset")


def timed(tree: Path, story: Story) -> tuple[float, float, str]:
    """Return the seconds of the tail and of the whole run, and the scenario's name."""
    try:
        phases.create(story)
        phases.prepare(story)
        folder = story.out / "timed"
        folder.mkdir()
        began = datetime.now(timezone.utc)
        with (folder / "output.txt").open("wb") as log:
            argv, streams = command(story, story.playbook, folder), {"stdin": subprocess.DEVNULL, "stdout": log}
            done = subprocess.run(argv, cwd=tree, env=environment(), stderr=log, timeout=LIMIT, check=False, **streams)
        ended = datetime.now(timezone.utc)
    finally:
        phases.destroy(story)
    steps = report_of(story, "timed")["done"]
    repairs = [step["ended"] for step in steps if step["kind"] not in _NO_REPAIR and not ends_backoff(step)]
    tail = (ended - max(map(datetime.fromisoformat, repairs), default=began)).total_seconds()
    name = story.name if done.returncode == phases.expected_rc(story) else f"{story.name} (FAILED)"
    print(f"{name}: {tail:.0f} of {(ended - began).total_seconds():.0f} s", file=sys.stderr, flush=True)
    return tail, (ended - began).total_seconds(), name


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("scenario", nargs="*", default=SLOW)
    parser.add_argument("--profile", help="instead of that of each scenario")
    parser.add_argument("--labs", type=int, default=2, help="at once")
    parser.add_argument("--commit", help="instead of the files of this checkout")
    options = parser.parse_args()
    known = {story.name: story for story in all_stories()}
    stories = [replace(known[name], profile=options.profile or known[name].profile) for name in options.scenario]
    with tempfile.TemporaryDirectory() as folder, ThreadPoolExecutor(options.labs) as pool:
        tree = unpacked(options.commit, Path(folder)) if options.commit else ROOT
        rows = sorted(pool.map(partial(timed, tree), stories), reverse=True)
    print("\n| scenario | tail | whole run |\n|---|---|---|")
    print(*(f"| {name} | {tail:.0f} s | {whole:.0f} s |" for tail, whole, name in rows), sep="\n")
    print(f"| the ten longest together | {sum(row[0] for row in rows[:10]):.0f} s | |")


if __name__ == "__main__":
    main()
