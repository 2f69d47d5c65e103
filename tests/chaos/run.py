"""Plays the seeds that tests/results/chaos.csv lacks, and adds their results. The first row of a seed is its first try.

PYTHONPATH=lab:tests .venv/bin/python -m chaos.run SEED …
"""

from __future__ import annotations

import argparse
import csv
import subprocess
import time
from dataclasses import dataclass, replace

from chaos.draw import Draw, draw
from chaos.events import disturbed
from chaos.watch import keys, quorum_of, sampled
from kr_lab.state import load
from scenarios.memory import commit_of
from scenarios.recovery import KEPT, asked_for, ends_well, is_kept, on_a_lab, repaired, result_of, roots
from scenarios.results import RESULTS, append_row
from scenarios.runs import lab, play
from scenarios.story import Story, all_stories

__all__ = ["Outcome", "experiment", "played", "recorded"]

_TABLE = RESULTS / "chaos.csv"
_SETTLE = 15  # seconds until the operator is there
_STOPS_ETCD = ("etcd.quorum_restore=", "etcd.snapshot_restore=")  # consents; see "keeps its quorum" in docs/safety.md


@dataclass(frozen=True)
class Outcome:
    """What became of a draw."""

    drawn: Draw
    partly: tuple[str, ...]  # faults whose injection failed
    when: str  # the event came
    consents: tuple[str, ...]
    result: str  # see result_of; or hung
    left: tuple[str, ...]  # root causes, CODE@HOST
    is_data_kept: bool | None  # None: no API server answers
    are_keys_kept: bool
    quorum: str  # see quorum_of; or restored, with consent
    commit: str

    @property
    def is_good(self) -> bool:
        """Whether all goals are met."""
        return ends_well(self.result, self.is_data_kept) and self.are_keys_kept and self.quorum in ("kept", "restored")

    def row(self) -> dict[str, str]:
        """By the columns of the table, in their order."""
        drawn = self.drawn
        where = "" if drawn.event.endswith("killed") else f": {drawn.node}"
        return {
            "seed": str(drawn.seed),
            "profile": drawn.profile,
            "faults": ", ".join(f"{each} (partly)" if each in self.partly else each for each in drawn.faults),
            "event": f"{drawn.event}{where}, {self.when}",
            "consents": ", ".join(self.consents),
            "result": self.result,
            "left": ", ".join(self.left),
            "data": KEPT[self.is_data_kept],
            "keys": KEPT[self.are_keys_kept],
            "quorum": self.quorum,
            "commit": self.commit,
        }


def experiment(seed: int) -> Draw:
    """Return a seed's experiment. A recorded seed keeps its faults, so that new faults cannot change what it tests."""
    drawn = draw(seed)
    return replace(drawn, faults=recorded().get(seed, drawn.faults))


def played(seed: int, keep: bool = False) -> Outcome:
    """Play a seed on its own lab, and record the outcome. With keep, a missed goal exits and leaves the lab up."""
    drawn, commit = experiment(seed), commit_of("tests/chaos")
    story = Story(f"chaos-{seed}", "", drawn.profile, drawn.encryption)
    with on_a_lab(story, keep) as data:
        cluster = load(story.lab)
        with sampled(cluster) as healthy:
            own = keys(cluster)
        if not own or not healthy[0].cluster.isdigit():
            raise RuntimeError(f"the keys or the quorum of the healthy lab {story.lab} could not be read")
        partly = _inject(story, drawn)
        own &= keys(cluster)  # a fault may have destroyed some
        event: list[float] = []
        when, consents, result, left = "", tuple[str, ...](), "hung", tuple[str, ...]()
        with sampled(cluster) as samples:
            try:
                allowed = replace(story, allow=asked_for(play(story, "diagnose", "diagnosis")))
                when = disturbed(allowed, drawn, event)
                runs, consents = repaired(allowed)
                result = result_of(story, runs[-1], _named(drawn))
                left = tuple(f"{code}@{host}" for code, host in roots(runs[-1]))
            except subprocess.TimeoutExpired as hung:
                print(hung)
        is_restored = any(each.startswith(_STOPS_ETCD) for each in consents)
        quorum = "restored" if is_restored else quorum_of(samples, healthy[0].cluster, event)
        outcome = Outcome(
            drawn, partly, when, consents, result, left, is_kept(story, data), own <= keys(cluster), quorum, commit
        )
        append_row(_TABLE, outcome.row())
        if keep and not outcome.is_good:
            raise SystemExit(outcome.row())
        return outcome


def _inject(story: Story, drawn: Draw) -> tuple[str, ...]:
    failed = []
    for fault in drawn.faults:
        try:
            lab("break", "--name", story.lab, fault)
        except RuntimeError as error:
            print(error)
            failed.append(fault)
        lab("start", "--name", story.lab)  # what it has left off
    time.sleep(_SETTLE)
    return tuple(failed)


def _named(drawn: Draw) -> set[str]:
    """The findings that scenarios expect of these faults."""
    stories = (each for each in all_stories() if {one["fault"] for one in each.breaks} & set(drawn.faults))
    return {code for each in stories for code in each.codes}


def recorded() -> dict[int, tuple[str, ...]]:
    """The seeds in the table, with their faults."""
    with _TABLE.open(encoding="utf-8", newline="") as table:
        rows = csv.DictReader(table)
        return {int(row["seed"]): tuple(row["faults"].replace(" (partly)", "").split(", ")) for row in rows}


def _main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("seeds", nargs="+", type=int)
    parser.add_argument(
        "--keep", action="store_true", help="stop at an outcome that misses a goal, and leave its lab up"
    )
    given = parser.parse_args()
    for seed in given.seeds:
        if seed not in recorded():
            print(draw(seed), flush=True)
            print(played(seed, given.keep).row(), flush=True)


if __name__ == "__main__":
    _main()
