"""Breaks the lab's shop in the ways of outages.py, and checks that the cause is named and the shop serves again.

    PYTHONPATH=lab:tests .venv/bin/python -m scenarios.applications [--seed N] [--labs N] [NUMBER …]

Without numbers, it plays the outages that tests/results/applications.csv lacks for that seed, so it can be resumed.
Whether the shop serves is decided without the product. docs/development/testing.md explains the results.
"""

from __future__ import annotations

import argparse
import csv
import random
import re
import subprocess
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass, replace
from functools import partial
from typing import Any

from kr_lab import power
from kr_lab.host import LabError, remove_tree, say
from kr_lab.layouts import stored
from kr_lab.node import is_on
from kr_lab.shop import Verdict, judge
from kr_lab.state import load
from scenarios.outages import OUTAGES, Outage, Site
from scenarios.recovery import on_a_lab, repaired
from scenarios.results import RESULTS, append_row
from scenarios.runs import Run, play
from scenarios.seeded import totals
from scenarios.story import ROOT, Story

__all__ = ["COUNT", "Outcome", "first_tries", "is_named", "played", "true_consents"]

COUNT = len(OUTAGES)
_TABLE = RESULTS / "applications.csv"
_SETTLE = 60  # seconds after an outage until the operator looks. What ends sooner by itself has broken nothing.


@dataclass(frozen=True)
class Outcome:
    """What became of one outage."""

    number: int
    says: str
    broken: bool
    called_healthy: bool = False
    named: bool = False
    serves: bool = False
    second_writer: bool = False
    lost_lines: int = 0
    first: str = ""  # finding of the diagnosis
    consents: str = ""

    def row(self) -> str:
        """Return the outcome as a row for a terminal."""
        said = [what for what, is_so in self.counts().items() if is_so]
        return f"{self.number:2} {self.says}: {', '.join(said) or 'harmless'}\n     {self.first}"

    def counts(self) -> dict[str, bool]:
        """Return what the outcome adds to the totals."""
        return {
            "broken": self.broken,
            "called healthy": self.called_healthy,
            "second writer": self.second_writer,
            "lost lines": self.lost_lines > 0,
            "named": self.named,
            "serves again": self.serves,
        }


def played(seed: int, numbers: Sequence[int]) -> Iterator[Outcome]:
    """Play these outages one after the other. A lab serves the next one if the shop can be put back as it was."""
    waiting = list(numbers)
    while waiting:
        story = Story(f"outages-{seed}-{numbers[0]}", "", "v1.31", layout="shop", topology="1+2")
        with on_a_lab(story):
            while waiting:
                number = waiting.pop(0)
                site = Site(load(story.lab), random.Random(f"{seed}/{number}"))
                try:
                    outage, before = _broken(site, number)
                except LabError as error:  # it gets no row, so the next call plays it
                    say(f"{number:2} was not played: {error}")
                    break
                outcome = _outcome_of(story, site, number, outage, before)
                _keep_output(story, f"outage-{seed}-{number}")
                yield outcome
                is_reusable = outage.reuse == "always" or (outage.reuse == "repaired" and outcome.serves)
                if not (waiting and is_reusable and _is_put_back(site)):
                    break


def _broken(site: Site, number: int) -> tuple[Outage, Verdict]:
    """Let the outage happen. Raise LabError unless the shop stays down, with all of its data."""
    outage = OUTAGES[number - 1][0](site)
    time.sleep(_SETTLE)
    verdict = judge(site.lab)
    if verdict.is_harmed or not verdict.down:
        raise LabError(f"{outage.says}, but:\n{verdict.text()}")
    return outage, verdict


def _outcome_of(story: Story, site: Site, number: int, outage: Outage, before: Verdict) -> Outcome:
    settings = {"kuberevive_settle_seconds": 120, **outage.settings}
    if outage.has_fence:
        settings["kuberevive_fence_command"] = "{{ lab_power }} {{ inventory_hostname }}"
    story = replace(story, settings=settings, allow=outage.allow)
    seen = play(story, "diagnose", "diagnosis", "-e", "kuberevive_save_evidence=true")
    if not judge(site.lab).down:  # it has ended by itself
        return Outcome(number, outage.says, broken=False)
    off = [node.name for node in site.lab.nodes if not is_on(site.lab, node)]
    answers = partial(true_consents, off=off, is_gone=outage.is_gone)
    runs, consents = repaired(replace(story, allow=(*story.allow, *answers(seen))), most_runs=3, answers=answers)
    after = judge(site.lab, 30 if runs[-1].rc else 90)
    (story.out / "shop.txt").write_text(f"{before.text()}\n\n{after.text()}\n", encoding="utf-8")
    first = next(iter(seen.report["findings"]), None)
    return Outcome(
        number,
        outage.says,
        broken=True,
        called_healthy=seen.rc == 0 or (runs[-1].rc == 0 and bool(after.down)),
        named=is_named(first, outage.names),
        serves=not after.down,
        second_writer=bool(after.second_writers),
        lost_lines=after.lost,
        first=f"{first['code']} on {first['host']}: {first['summary']}" if first else "no finding",
        consents=" ".join(dict.fromkeys(consent.partition("@")[0] for consent in consents)),
    )


def is_named(finding: dict[str, Any] | None, names: Sequence[str]) -> bool:
    """Return whether the finding matches all of these regular expressions."""
    said = " ".join((finding["code"], finding["host"], finding["summary"], *finding["evidence"])) if finding else ""
    return all(re.search(name, said, re.IGNORECASE) for name in names)


def true_consents(run: Run, off: Sequence[str], is_gone: bool) -> tuple[str, ...]:
    """Return a yes to each question of the run, unless it would say something untrue or give up all data."""

    def is_true(consent: str) -> bool:
        name, _, value = consent.partition("=")
        if name in ("host.gone", "node.gone"):
            return is_gone and value in off
        return value in off if name == "node.is_off" else name != "etcd.start_empty"

    questions = (*run.report["refused"], *run.report["done"])
    granted = [question for question in questions if all(map(is_true, question["consent"].split()))]
    answers = (question.get("bound_consent") or question["consent"] for question in granted)
    return tuple(dict.fromkeys(word for answer in answers for word in answer.split()))


def _keep_output(story: Story, name: str) -> None:
    folder = story.out.with_name(name)
    remove_tree(folder)
    folder.mkdir()
    for path in [path for path in story.out.iterdir() if path != story.inventory]:
        path.rename(folder / path.name)


def _is_put_back(site: Site) -> bool:
    """Switch all nodes on, remove taints and the product's files, and start the shop anew. Tell whether it serves."""
    try:
        power.start(site.lab, site.lab.nodes)
        site.fault("node.reconnected", "w2")
        for node in site.lab.nodes:
            site.sh(node.name, "rm -rf /var/lib/kuberevive /run/san/volumes/*/db.pid; systemctl start kubelet")
            site.until_back(node.name)
        site.api("wait node --all --for=condition=Ready --timeout=90s")
        site.api("patch node w1 w2 -p", '{"spec": {"taints": null, "unschedulable": null}}')
        site.api("scale statefulset db --replicas=0")
        site.api("delete pod db-0 mailer --ignore-not-found --timeout=90s")
        site.api("wait volumeattachment --all --for=delete --timeout=60s")
        site.api("scale statefulset db --replicas=1")
        stored.apply(site.lab, "shop")
        verdict = judge(site.lab, 90)
    except LabError:
        return False
    return not verdict.down and not verdict.is_harmed and verdict.writer == "w2"


def first_tries(seed: int) -> dict[int, Outcome]:
    """Return the first recorded outcome of each outage."""
    found: dict[int, Outcome] = {}
    with _TABLE.open(encoding="utf-8", newline="") as table:
        for row in (row for row in csv.DictReader(table) if int(row["seed"]) == seed):
            flags = (row[name] == "True" for name in ("broken", "called_healthy", "named", "serves", "second_writer"))
            outcome = Outcome(int(row["number"]), row["says"], *flags, int(row["lost_lines"]), row["first"])
            found.setdefault(outcome.number, outcome)
    return found


def _record(seed: int, numbers: Sequence[int]) -> None:
    began = time.monotonic()
    commit = subprocess.check_output(["git", "rev-parse", "--short=8", "HEAD"], cwd=ROOT, text=True).strip()
    for outcome in played(seed, numbers):
        run = {"seed": seed, "commit": commit, "seconds": round(time.monotonic() - began)}
        report = f"https://github.com/{OUTAGES[outcome.number - 1][1]}"
        append_row(_TABLE, {name: str(value) for name, value in {**run, **asdict(outcome), "report": report}.items()})
        print(outcome.row(), flush=True)
        began = time.monotonic()


def _main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("numbers", nargs="*", type=int)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--labs", type=int, default=2, help="how many run at once")
    given = parser.parse_args()
    if unknown := [number for number in given.numbers if not 1 <= number <= COUNT]:
        parser.error(f"there is no outage {unknown[0]}, only 1 to {COUNT}")
    numbers = given.numbers or [number for number in range(1, COUNT + 1) if number not in first_tries(given.seed)]
    with ThreadPoolExecutor(given.labs) as pool:
        list(pool.map(partial(_record, given.seed), (numbers[lab :: given.labs] for lab in range(given.labs))))
    counted = totals(list(first_tries(given.seed).values()))
    print("first tries:", ", ".join(f"{count} {what}" for what, count in counted.items()))


if __name__ == "__main__":
    _main()
