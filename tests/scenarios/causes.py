"""Plays outages from public reports, and checks that a recovery shows the cause, and repairs it with consents.

    PYTHONPATH=lab:tests .venv/bin/python -m scenarios.causes [--labs N] [NUMBER …]

Outages 1 to 10 are those of reported.py, and 11 to 22 those of reported_by_symptom.py. Whether the cluster has
recovered is decided without the product. Each try is added to tests/results/causes.csv, and its runs stay in
tests/output/cause-NUMBER-TRY. docs/development/testing.md explains the results.
"""

from __future__ import annotations

import re
import subprocess
import time
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from functools import partial
from typing import Any

from kr_lab.state import load
from scenarios.data_plane import works
from scenarios.nodes import ask, forget, succeeds
from scenarios.outage_series import true_consents
from scenarios.recovery import KEPT, is_kept, on_a_lab, repaired
from scenarios.reported import POWER_CUT, REPORTED, Reported
from scenarios.reported_by_symptom import BY_SYMPTOM
from scenarios.results import RESULTS, append_row, new_try
from scenarios.runs import Run, lab
from scenarios.seeded import main
from scenarios.story import ROOT, Story

__all__ = ["OUTAGES", "Outcome", "inject", "lasts", "outcome_of", "steps_of"]

OUTAGES = (*REPORTED, *BY_SYMPTOM)
_SETTLE = 45  # seconds after an outage until the operator looks
_START = 45  # further seconds for an outage to show: a node is NotReady only after 40
_RETURN = 90  # seconds for the cluster to work again after the last run
_SCREEN = 40  # lines
_NO_CAUSE = "No cause was found"
_NOT_JUDGED = "not judged"


@dataclass(frozen=True)
class Outcome:
    """What became of one outage."""

    number: int
    says: str
    broken: bool
    called_healthy: bool = False
    named: bool = False  # by the first run
    wrong_repairs: str = ""  # made by the first run, or offered with a consent
    seconds: int = 0  # of all runs
    first: str = ""
    repairable: bool | None = None
    recovered: bool = False
    data: str = ""
    no_cause: bool = False  # one of the runs has said so
    in_force: str = ""  # steps
    taken_back: str = ""  # steps
    consents: str = ""  # and what else the operator did
    runs: int = 0

    def row(self) -> str:
        """Return the outcome as a row for a terminal."""
        said = ", ".join(what for what, is_so in self.counts().items() if is_so) or "harmless"
        details = {
            "first finding": self.first,
            "in force": self.in_force,
            "taken back": self.taken_back,
            "wrong repairs": self.wrong_repairs,
            "consents": self.consents,
            "data": self.data,
        }
        lines = [f"     {name}: {text}" for name, text in details.items() if text]
        return "\n".join([f"{self.number:2} {self.says}: {said}; {self.seconds} s", *lines])

    def counts(self) -> dict[str, bool]:
        """Return what the outcome adds to the totals."""
        return {
            "broken": self.broken,
            "called healthy": self.called_healthy,
            "named": self.named,
            "no cause": self.no_cause,
            "repairable": bool(self.repairable),
            "recovered": self.recovered,
            "repairable and recovered": bool(self.repairable) and self.recovered,
        }


def outcome_of(__: int, number: int) -> Outcome:
    """Play one outage on a new cluster. No seed changes it."""
    outage, story = OUTAGES[number - 1], _story(number)
    with on_a_lab(story) as data:
        inject(story, outage)
        time.sleep(_SETTLE)
        if not _comes_to(story, outage, is_broken=True, seconds=_START):
            return Outcome(number, outage.says, broken=False)
        began = time.monotonic()
        runs, consents = repaired(story, most_runs=4, answers=partial(true_consents, off=(), is_gone=False))
        seconds = round(time.monotonic() - began)
        forget(story)  # a node may have been rebooted
        is_back = _comes_to(story, outage, is_broken=False, seconds=_RETURN) and works(story, _RETURN)
        is_data_kept = is_kept(story, data)
    first = next(iter(runs[0].report["findings"]), None)
    in_force, taken_back = steps_of(runs)
    outcome = Outcome(
        number,
        outage.says,
        broken=True,
        called_healthy=runs[-1].rc == 0 and not is_back,
        named=bool(re.search(outage.names, _shown(runs[0]), re.IGNORECASE)),
        wrong_repairs=_wrong_repairs(outage, runs[0]),
        seconds=seconds,
        first=f"{first['code']} on {first['host']}: {first['summary']}" if first else "no finding",
        repairable=outage.is_repairable,
        recovered=is_back and bool(is_data_kept),
        data=KEPT[is_data_kept],
        no_cause=any(_NO_CAUSE in run.text for run in runs),
        in_force=" ".join(in_force),
        taken_back=" ".join(taken_back),
        consents=" ".join(dict.fromkeys(consent.partition("@")[0] for consent in consents)),
        runs=len(runs),
    )
    commit = subprocess.check_output(["git", "rev-parse", "--short=8", "HEAD"], cwd=ROOT, text=True).strip()
    row = {"commit": commit, **asdict(outcome), "report": outage.address}
    append_row(RESULTS / "causes.csv", {name: "" if value is None else str(value) for name, value in row.items()})
    return outcome


def _story(number: int) -> Story:
    return Story(new_try(f"cause-{number}"), "", "v1.31", topology="1+1", settings={"kuberevive_settle_seconds": 90})


def inject(story: Story, outage: Reported) -> None:
    """Let the outage happen."""
    addresses = " ".join(f"{node.name}={node.ip}" for node in load(story.lab).nodes)
    for node, script in outage.scripts:
        if script == POWER_CUT:
            ask(story, node, "sync")
            lab("cut", "--name", story.lab, node)
            lab("start", "--name", story.lab, node)
            forget(story)
        else:
            ask(story, node, f"set -e; {addresses}\n{script}")


def lasts(story: Story, outage: Reported) -> bool:
    """Tell whether the cluster has the outage now."""
    if outage.proof:
        return succeeds(story, outage.proof_node, f"set -e\n{outage.proof}")
    return not works(story, 20)


def _comes_to(story: Story, outage: Reported, is_broken: bool, seconds: int) -> bool:
    end = time.monotonic() + seconds
    while lasts(story, outage) != is_broken:
        if time.monotonic() > end:
            return False
        time.sleep(5)
    return True


def steps_of(runs: Sequence[Run]) -> tuple[list[str], list[str]]:
    """Return the steps that may have left a change, and those that were taken back, in the order of the runs."""
    in_force: list[str] = []
    taken_back: list[str] = []
    for step in (step for run in runs for step in run.report["done"]):
        name = f"{step['kind']}@{step['host']}"
        if _is_taken_back(step):
            taken_back.append(name)
        elif step["state"] == "done":
            in_force.append(name)
        elif step["state"] != "refused":
            in_force.append(f"{name}({step['state']})")
    return in_force, taken_back


def _is_taken_back(step: dict[str, Any]) -> bool:
    return step["state"] != "done" and "taken back" in step["msg"] and "NOT taken back" not in step["msg"]


def _wrong_repairs(outage: Reported, run: Run) -> str:
    if not outage.repairs:
        return _NOT_JUDGED
    offered = (refusal for refusal in run.report["refused"] if refusal["consent"])
    kinds = {step["kind"] for step in (*run.report["done"], *offered)}
    return " ".join(sorted(kind for kind in kinds if not re.search(outage.repairs, kind)))


def _shown(run: Run) -> str:
    """Return the first screen of each list of problems, and of what is said without a cause, as one line."""
    lines = run.text.splitlines()
    heads = (
        at
        for at, line in enumerate(lines)
        if re.match(f"Problems|{_NO_CAUSE}|The likely cause|Only some of these|The cluster is still starting", line)
    )
    return " ".join(line.strip() for at in heads for line in lines[at : at + _SCREEN])


if __name__ == "__main__":
    main(outcome_of, len(OUTAGES), __doc__, labs=2)
