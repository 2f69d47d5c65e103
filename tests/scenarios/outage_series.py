"""Plays outages of an application one after the other on a lab, and keeps the outcome of each try in a table."""

from __future__ import annotations

import argparse
import csv
import random
import re
import subprocess
import time
from abc import ABC, abstractmethod
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass, fields, replace
from functools import partial
from pathlib import Path
from typing import Any, Generic, TypeVar

from kr_lab.host import LabError, remove_tree, say
from kr_lab.node import is_on
from kr_lab.state import Lab, load
from scenarios.recovery import on_a_lab, repaired
from scenarios.results import append_row
from scenarios.runs import Run, play
from scenarios.seeded import totals
from scenarios.story import ROOT, Story

__all__ = ["Result", "Series", "diagnosed", "first_finding", "is_named", "line_of", "recovered", "true_consents"]


@dataclass(frozen=True)
class Result(ABC):
    """What became of one outage. Each field is a column of the series' table."""

    number: int
    says: str
    broken: bool
    first: str = ""  # finding of the diagnosis
    consents: str = ""

    def row(self) -> str:
        """Return the outcome as a row for a terminal."""
        said = [what for what, is_so in self.counts().items() if is_so]
        return f"{self.number:2} {self.says}: {', '.join(said) or 'harmless'}\n     {self.first}"

    @abstractmethod
    def counts(self) -> dict[str, bool]:
        """Return what the outcome adds to the totals."""


_Injected = TypeVar("_Injected")
_Outcome = TypeVar("_Outcome", bound=Result)


@dataclass
class Series(ABC, Generic[_Injected, _Outcome]):
    """The outages of one layout. A subclass breaks the application, judges it, and puts it back."""

    name: str  # of its labs, and of its folders in tests/output
    layout: str
    table: Path
    reports: Sequence[str]  # for each outage, the path of its report on github.com
    outcome_type: type[_Outcome]

    @abstractmethod
    def inject(self, lab: Lab, number: int, chance: random.Random) -> _Injected:
        """Let the outage happen. Raise LabError if it has not broken what it should."""

    @abstractmethod
    def outcome_of(self, story: Story, number: int, injected: _Injected) -> _Outcome:
        """Run the product, and judge the application."""

    @abstractmethod
    def is_put_back(self, injected: _Injected, outcome: _Outcome) -> bool:
        """End the outage, remove the product's files, and return whether the lab can serve the next one."""

    def played(self, seed: int, numbers: Sequence[int]) -> Iterator[_Outcome]:
        """Play these outages one after the other, with a new lab whenever the application cannot be put back."""
        waiting = list(numbers)
        while waiting:
            story = Story(f"{self.name}s-{seed}-{numbers[0]}", "", "v1.31", layout=self.layout, topology="1+2")
            with on_a_lab(story):
                while waiting:
                    number = waiting.pop(0)
                    try:
                        injected = self.inject(load(story.lab), number, random.Random(f"{seed}/{number}"))
                    except LabError as error:  # it gets no row, so the next call plays it
                        say(f"{number:2} was not played: {error}")
                        break
                    outcome = self.outcome_of(story, number, injected)
                    _keep_output(story, f"{self.name}-{seed}-{number}")
                    yield outcome
                    if not (waiting and self.is_put_back(injected, outcome)):
                        break

    def first_tries(self, seed: int) -> dict[int, _Outcome]:
        """Return the first recorded outcome of each outage."""
        found: dict[int, _Outcome] = {}
        with self.table.open(encoding="utf-8", newline="") as table:
            for row in (row for row in csv.DictReader(table) if int(row["seed"]) == seed):
                values = {field.name: _parsed(row[field.name], str(field.type)) for field in fields(self.outcome_type)}
                found.setdefault(values["number"], self.outcome_type(**values))
        return found

    def record(self, seed: int, numbers: Sequence[int]) -> None:
        """Play these outages, and append their outcomes to the table."""
        began = time.monotonic()
        commit = subprocess.check_output(["git", "rev-parse", "--short=8", "HEAD"], cwd=ROOT, text=True).strip()
        for outcome in self.played(seed, numbers):
            run = {"seed": seed, "commit": commit, "seconds": round(time.monotonic() - began)}
            row = {**run, **asdict(outcome), "report": f"https://github.com/{self.reports[outcome.number - 1]}"}
            append_row(self.table, {name: str(value) for name, value in row.items()})
            print(outcome.row(), flush=True)
            began = time.monotonic()

    def main(self, description: str, labs: int) -> None:
        """Record the outages that the command line names, or those without a row, and print the totals."""
        parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
        parser.add_argument("numbers", nargs="*", type=int)
        parser.add_argument("--seed", type=int, default=1)
        parser.add_argument("--labs", type=int, default=labs, help="how many run at once")
        given = parser.parse_args()
        known = range(1, len(self.reports) + 1)
        if unknown := [number for number in given.numbers if number not in known]:
            parser.error(f"there is no outage {unknown[0]}, only 1 to {len(known)}")
        numbers = given.numbers or [number for number in known if number not in self.first_tries(given.seed)]
        with ThreadPoolExecutor(given.labs) as pool:
            list(pool.map(partial(self.record, given.seed), (numbers[lab :: given.labs] for lab in range(given.labs))))
        counted = totals(list(self.first_tries(given.seed).values()))
        print("first tries:", ", ".join(f"{count} {what}" for what, count in counted.items()))


def diagnosed(story: Story) -> Run:
    """Run a diagnosis that saves an evidence archive."""
    return play(story, "diagnose", "diagnosis", "-e", "kuberevive_save_evidence=true")


def recovered(story: Story, lab: Lab, diagnosis: Run, is_gone: bool) -> tuple[list[Run], str]:
    """Recover up to three times, with each true consent. Return the runs, and the names of the consents."""
    off = [node.name for node in lab.nodes if not is_on(lab, node)]
    answers = partial(true_consents, off=off, is_gone=is_gone)
    runs, consents = repaired(replace(story, allow=(*story.allow, *answers(diagnosis))), most_runs=3, answers=answers)
    return runs, " ".join(dict.fromkeys(consent.partition("@")[0] for consent in consents))


def first_finding(run: Run) -> dict[str, Any] | None:
    """Return the finding that the run's report puts first."""
    return next(iter(run.report["findings"]), None)


def line_of(finding: dict[str, Any] | None) -> str:
    """Return a finding as one line for the table."""
    return f"{finding['code']} on {finding['host']}: {finding['summary']}" if finding else "no finding"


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


def _parsed(text: str, annotation: str) -> Any:
    """Return the value of a cell, by the annotation of its field."""
    if annotation == "str":
        return text
    if annotation == "bool":
        return text == "True"
    return None if text == "None" else int(text)
