"""Times the tail of scenarios: from the end of the last repair until the run has seen the cluster work.

PYTHONPATH=collections:tests:lab .venv/bin/python -m bench.tails [--profile P] [--beside COMMIT] [SCENARIO …]

Each scenario breaks a new lab, and its playbook runs once with its consents. A restart that only ends a back-off
is part of the tail. With --beside, the playbooks of that commit repair a second lab at the same time.
Prints a Markdown table, the longest tail first.
"""

from __future__ import annotations

import argparse
import math
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from datetime import datetime, timezone
from pathlib import Path

from bench.run import unpacked

from scenarios import phases
from scenarios.runs import LIMIT, command, ends_backoff, environment, report_of
from scenarios.story import ROOT, Story, all_stories

# Scenarios that leave a component or an add-on in back-off, or that start the control plane again.
SLOW = (
    *("address-changed", "backup-as-source", "bad-edits", "data-dir-unmounted", "encryption-flag-lost"),
    *("etcd-first-empty", "failed-join", "one-master", "record-undecodable", "restore-undone"),
)
_NO_REPAIR = ("kubelet_backoff_reset", "controller_backoff_reset")


def timed(tree: Path, story: Story) -> float:
    """Return the seconds of the tail. That of a run with another exit code than the scenario's is not a number."""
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
    whole = (ended - began).total_seconds()
    print(f"{story.name}: {tail:.0f} of {whole:.0f} s, exit code {done.returncode}", file=sys.stderr, flush=True)
    return tail if done.returncode == phases.expected_rc(story) else math.nan


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("scenario", nargs="*", default=SLOW)
    parser.add_argument("--profile", help="instead of that of each scenario")
    parser.add_argument("--beside", metavar="COMMIT")
    options = parser.parse_args()
    known = {story.name: story for story in all_stories()}
    tails: dict[str, list[float]] = {}
    with tempfile.TemporaryDirectory() as folder, ThreadPoolExecutor() as pool:
        trees = {"ours": ROOT} | ({"other": unpacked(options.beside, Path(folder))} if options.beside else {})
        for name in options.scenario:
            story = replace(known[name], profile=options.profile or known[name].profile)
            tails[name] = list(
                pool.map(timed, trees.values(), (replace(story, name=f"{of}-{name}"[:20]) for of in trees))
            )
    worst = sorted(tails.items(), key=lambda each: -each[1][-1])
    sums = [sum(each[place] for _, each in worst[:10]) for place in range(len(trees))]
    print(f"\n| scenario | {' | '.join(trees)} |\n|---|{'---|' * len(trees)}")
    for name, each in (*worst, ("the first ten together", sums)):
        print(f"| {name} | {' | '.join(f'{seconds:.0f} s' for seconds in each)} |")


if __name__ == "__main__":
    main()
