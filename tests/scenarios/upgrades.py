"""Cuts the power at each progress line of a real upgrade, and checks that a recovery ends on one version.

    lab/lab cuts --record --masters 1
    PYTHONPATH=lab:tests .venv/bin/python -m scenarios.upgrades [--masters 1|3] [NUMBER …]

The numbers are those of `lab/lab cuts`. Without numbers, it plays the cuts that have no row in
tests/results/upgrades.csv yet, in the order of their digests: a series that ends early is a random sample.
The runs stay in tests/output/upgrade-MASTERS-NUMBER-TRY. docs/development/testing.md explains the results.
"""

from __future__ import annotations

import argparse
import csv
import re
import subprocess
import time
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from operator import attrgetter
from typing import Any

from kr_lab.cuts import Cut, Cuts, kept_cuts
from kr_lab.host import LabError
from kr_lab.state import load
from kr_lab.store import open_store
from scenarios.causes import steps_of
from scenarios.data_plane import works
from scenarios.memory import commit_of
from scenarios.nodes import forget
from scenarios.outage_series import true_consents
from scenarios.recovery import KEPT, ends_well, is_kept, on_a_lab, repaired
from scenarios.results import RESULTS, append_row, new_try
from scenarios.runs import Run
from scenarios.story import Story
from scenarios.upgrade_verdict import are_secrets_kept, next_command, one_version, parts_of, release_of, summary

__all__ = ["End", "Operator", "end_of", "played", "row_of", "totals"]

_TABLE = RESULTS / "upgrades.csv"
_FINISH = "upgrade.finish"
_BACKWARDS = ("upgrade.go_back", "backup.restore", "etcd.quorum_restore", "etcd.snapshot_restore")
_SETTLE = 45  # seconds after the power is back until the operator looks
_RETURN = 90  # seconds for the cluster to work after a run that ended with 0
_RETURN_OTHERWISE = 30


class Operator:
    """Gives the consents that a run asks for. Once finishing was offered, it neither goes back nor restores."""

    def __init__(self) -> None:
        self._can_finish = False

    def answers(self, run: Run) -> tuple[str, ...]:
        """Return the consents for the next run."""
        questions = [*run.report["refused"], *run.report["done"]]
        choices = [choice for question in questions for choice in question.get("choices", ())]
        is_proposed = any(_FINISH in _names(question) for question in questions)
        if not is_proposed:
            questions += [choice for choice in choices if _FINISH in _names(choice)]
        self._can_finish |= any(_FINISH in _names(question) for question in questions)
        if self._can_finish:
            questions = [question for question in questions if _names(question).isdisjoint(_BACKWARDS)]
        return true_consents(replace(run, report={"refused": questions, "done": []}), off=(), is_gone=False)


def _names(question: Mapping[str, Any]) -> set[str]:
    return {re.split("[=@]", consent)[0] for consent in question["consent"].split()}


@dataclass(frozen=True)
class End:
    """The cluster after the last run, as seen without the product."""

    version: str  # of all parts; empty if they differ
    parts: str
    pods_start: bool
    is_data_kept: bool | None  # None: no API server answers
    are_secrets_kept: bool | None

    @property
    def is_healthy(self) -> bool:
        """Tell whether it works on one version."""
        return bool(self.version) and self.pods_start


def end_of(story: Story, cuts: Cuts, seconds: int) -> End:
    """Look at the cluster, and give it so long to come to one version."""
    forget(story)  # a node may have been rebooted
    lab, releases = load(story.lab), (release_of(cuts.profile), release_of(cuts.to))
    deadline = time.monotonic() + seconds
    while not one_version(parts := parts_of(lab), *releases) and time.monotonic() < deadline:
        time.sleep(5)
    return End(
        one_version(parts, *releases),
        summary(parts),
        works(story, seconds),
        is_kept(story, cuts.data),
        are_secrets_kept(lab, cuts.secrets),
    )


def row_of(runs: Sequence[Run], end: End) -> dict[str, str]:
    """Judge the runs by how the cluster has ended. Without runs, one of them hung or wrote no report."""
    is_called_healthy = bool(runs) and runs[-1].rc == 0
    command = next_command(runs[-1]) if runs else ""
    if is_called_healthy:
        result = "healthy" if end.is_healthy else "CALLED HEALTHY"
    else:
        result = "refused" if command else "unexplained"
    has_passed = ends_well(result, end.is_data_kept) and ends_well(result, end.are_secrets_kept)
    first = next(iter(runs[0].report["findings"]), None) if runs else None
    in_force, taken_back = steps_of(runs)
    return {
        "result": result,
        "passed": str(has_passed),
        "version": end.version or end.parts,
        "pods_start": str(end.pods_start),
        "data": KEPT[end.is_data_kept],
        "secrets": KEPT[end.are_secrets_kept],
        "next_command": command,
        "exit_codes": " ".join(str(run.rc) for run in runs),
        "first": f"{first['code']} on {first['host']}: {first['summary']}" if first else "",
        "in_force": " ".join(in_force),
        "taken_back": " ".join(taken_back),
    }


def played(cuts: Cuts, cut: Cut) -> dict[str, str]:
    """Start a lab from the cut, recover it, and record the outcome."""
    name = new_try(f"upgrade-{cuts.masters}-{cut.number}")
    story = Story(name, "", cuts.profile, topology=f"{cuts.masters}+{cuts.workers}")
    commit = commit_of()
    with on_a_lab(story, cut=cut.number):
        time.sleep(_SETTLE)
        began = time.monotonic()
        try:
            runs, consents = repaired(story, most_runs=4, answers=Operator().answers, even_if_healthy=_FINISH)
        except (subprocess.TimeoutExpired, KeyError) as error:  # a run hung, or wrote no report: that is a try, too
            print(f"{name}: {error!r}")
            runs, consents = [], ()
        seconds = round(time.monotonic() - began)
        end = end_of(story, cuts, _RETURN if runs and not runs[-1].rc else _RETURN_OTHERWISE)
    row = {
        "commit": commit,
        "masters": str(cuts.masters),
        "number": str(cut.number),
        "digest": cut.digest,
        "line": cuts.title(cut),
        "lines_at_once": " ".join(map(str, cut.at_once)),
        "lines_synced": " ".join(map(str, cut.synced)),
        "empty_files": " ".join(cut.empty),
        **row_of(runs, end),
        "consents": " ".join(dict.fromkeys(consent.partition("@")[0] for consent in consents)),
        "seconds": str(seconds),
    }
    append_row(_TABLE, row)
    return row


def _first_tries(cuts: Cuts) -> dict[str, dict[str, str]]:
    """Map the digest of each of these cuts that was played to its first row."""
    digests = {cut.digest for cut in cuts.cuts}
    with _TABLE.open(encoding="utf-8", newline="") as table:
        rows = [row for row in csv.DictReader(table) if row["digest"] in digests]
    return {row["digest"]: row for row in reversed(rows)}


def totals(rows: Sequence[Mapping[str, str]]) -> str:
    """Count the results by distinct states, and by the cuts that they stand for: two for each line."""
    states: Counter[str] = Counter()
    cuts: Counter[str] = Counter()
    for row in rows:
        is_unsafe = row["result"] in ("healthy", "refused") and row["passed"] != "True"
        result = f"{row['result']}, but the DATA IS NOT KEPT" if is_unsafe else row["result"]
        states[result] += 1
        cuts[result] += len(row["lines_at_once"].split()) + len(row["lines_synced"].split())
    return "; ".join(f"{result}: {states[result]} states, {cuts[result]} cuts" for result in sorted(states))


def _main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("numbers", nargs="*", type=int)
    parser.add_argument("--masters", type=int, choices=(1, 3), default=1)
    given = parser.parse_args()
    try:
        open_store()
        cuts = kept_cuts(given.masters)
        named = [cuts.pick(number) for number in given.numbers]
    except LabError as error:
        parser.error(str(error))
    tried = _first_tries(cuts)
    untried = [cut for cut in cuts.cuts if cut.digest not in tried]
    for cut in named or sorted(untried, key=attrgetter("digest")):
        row = played(cuts, cut)
        print(f"{cut.number:3} {row['line']}\n    {row['result']}, {row['version']}, data {row['data']}", flush=True)
    tried = _first_tries(cuts)
    print(f"First tries of {len(tried)} of {len(cuts.cuts)} states. {totals(list(tried.values()))}")


if __name__ == "__main__":
    _main()
