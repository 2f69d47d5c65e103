"""Changes a running 1+1 cluster in ways that a seed draws, and checks the forecast of check-reboot.yml by real reboots.

    PYTHONPATH=lab:tests .venv/bin/python -m scenarios.reboots [--seed N] [--labs N] [NUMBER …]

The node's disk is copied before the change, after it, and after the repair, so one lab boots with and without the
repair. The next change finds the cluster as the last one left it, if it works and the product agrees. Prints a row for
each change, and the totals; docs/development/testing.md explains them.
"""

from __future__ import annotations

import random
import re
import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from kr_lab.host import LabError
from scenarios.boots import boot_from, copy_disks
from scenarios.dormant import OF_CONTAINERS, OF_CONTROL_PLANE, OF_KERNELS
from scenarios.mishaps import Scene
from scenarios.nodes import ask
from scenarios.recovery import asked_for, is_kept, on_a_lab
from scenarios.runs import Run, play
from scenarios.seeded import main
from scenarios.story import Story

__all__ = ["COUNT", "LABS", "Change", "Outcome", "drawn", "is_virtual", "series"]

COUNT = 40
LABS = 2  # more would slow the boots down, and these have time limits
_FIRST_VIRTUAL = 32
# No program can test these kinds of change, so "could not tell" is a right answer if it names the change.
_UNTESTABLE = ("kubelet", "logins", "network")


@dataclass(frozen=True)
class Change:
    """A command for a node. cause is a regular expression, and empty if the change is meant to be harmless."""

    kind: str
    node: str
    command: str
    cause: str


@dataclass(frozen=True)
class Outcome:
    """What became of one change. Without `change`, the test itself has failed, and `notes` says how."""

    number: int
    change: Change | None
    notes: tuple[str, ...]
    has_broken: bool = False
    has_alarm: bool = False  # the check did not end with 0, and not just because a harmless change is untestable
    is_predicted: bool = False  # the answer names the cause; see _names
    has_survived: bool = False  # the node works when it boots after the repair, and the data is kept

    def row(self) -> str:
        """Return the outcome as a row for a terminal."""
        if not self.change:
            result = "NOT PLAYED"
        elif self.has_broken:
            said = "predicted" if self.is_predicted else "NOT predicted" if self.has_alarm else "MISSED"
            result = f"broke, {said}, {'survived' if self.has_survived else 'NOT survived'}"
        else:
            result = "came back, FALSE ALARM" if self.has_alarm else "came back"
        return "\n     ".join((f"{self.number:2} {result}", *self.notes))

    def counts(self) -> dict[str, bool]:
        """Return what the outcome adds to the totals."""
        return {
            "not played": not self.change,
            "broke": self.has_broken,
            "predicted": self.is_predicted,
            "survived": self.has_survived,
            "false alarms": self.has_alarm and not self.has_broken,
        }


def is_virtual(number: int) -> bool:
    """Return whether the worker of this change is a virtual machine."""
    return number >= _FIRST_VIRTUAL


def _sort(number: int) -> tuple[bool, bool]:
    """Return whether a change is for a virtual machine, and whether it is meant to be harmless."""
    return is_virtual(number), number % 3 == 0


def drawn(ask_node: Callable[[str, str], str], seed: int, number: int) -> Change:
    """Draw a change. Changes of one sort take the kinds in turn, and another command each time that a kind returns."""
    on_machine, is_harmless = sort = _sort(number)
    kinds = list(OF_KERNELS if on_machine else OF_CONTAINERS)
    random.Random(f"{seed}/{sort}").shuffle(kinds)
    turn, place = divmod(sum(_sort(earlier) == sort for earlier in range(1, number)), len(kinds))
    kind, chance = kinds[place], random.Random(f"{seed}/{number}")
    node = "m1" if kind in OF_CONTROL_PLANE or (not on_machine and chance.random() < 0.2) else "w1"
    offer = kind(Scene(ask_node, node, chance))
    commands = list(offer.harmless if is_harmless else offer.harmful)
    random.Random(f"{seed}/{kind.__name__}").shuffle(commands)
    command = commands[turn % len(commands)]
    return Change(kind.__name__[1:].replace("_", " "), node, command, "" if is_harmless else offer.harmful[command])


class _Bench(threading.local):
    """The lab of one thread, which serves one change after another."""

    def __init__(self, labs: ExitStack) -> None:
        self.lab = labs.enter_context(ExitStack())
        self.story: Story | None = None
        self.data: dict[str, Any] = {}


@contextmanager
def series() -> Iterator[Callable[[int, int], Outcome]]:
    """Yield the function that plays one change, and take its labs down at the end."""
    with ExitStack() as labs:
        yield partial(_outcome_of, _Bench(labs))


def _outcome_of(bench: _Bench, seed: int, number: int) -> Outcome:
    machines = ("w1",) if is_virtual(number) else ()
    try:
        if not bench.story or bench.story.vm != machines:
            bench.lab.close()
            bench.story = Story(f"reboot-{seed}-{number}", "", "v1.31", topology="1+1", vm=machines)
            bench.data = bench.lab.enter_context(on_a_lab(bench.story))
        return _played(bench.story, bench.data, number, drawn(partial(ask, bench.story), seed, number))
    except (LabError, RuntimeError, AssertionError) as error:  # the other changes still count, on a new lab
        bench.story = None
        return Outcome(number, None, (str(error),))


def _played(story: Story, data: dict[str, Any], number: int, change: Change) -> Outcome:
    # An older copy of m1 sets etcd back, so the worker must forget its watches, too.
    nodes = ("m1", "w1") if change.node == "m1" else ("w1",)
    copy_disks(story, nodes, "before")
    ask(story, change.node, change.command)
    last = forecast = play(story, "check-reboot", f"{number}-check")
    copy_disks(story, nodes, "changed")
    notes = [
        f"{change.kind} of {change.node}{'' if change.cause else ', meant to be harmless'}: {change.command}",
        f"check (exit code {forecast.rc}): {_said(forecast)}",
    ]
    done: list[str] = []
    if forecast.rc:
        last, done = _repaired(story, number)
        copy_disks(story, nodes, "repaired")
        notes.append(f"repair (exit code {last.rc}): {', '.join(done) or 'no step'}")
    # Where a failure would be a surprise, the node gets more time.
    boot = boot_from(story, nodes, "changed", patience=1 if change.cause else 2)
    notes.append(f"boot: {boot}")
    has_broken, has_survived = bool(boot.lacks), False
    if has_broken and done:
        boot = boot_from(story, nodes, "repaired", patience=2)
        notes.append(f"boot after the repair: {boot}")
        has_survived = not boot.lacks and bool(is_kept(story, data))
    is_settled = (has_survived and not last.rc) or not (has_broken or forecast.rc)
    if not is_settled:
        boot = boot_from(story, nodes, "before", patience=3)
        assert not boot.lacks, "\n     ".join((f"the cluster does not boot without the change: {boot}", *notes))
    is_predicted = has_broken and bool(forecast.rc) and _names(forecast, change)
    is_only_untested = change.kind in _UNTESTABLE and not _reasons(forecast, change.node, "failures")
    has_alarm = bool(forecast.rc) and (has_broken or not is_only_untested)
    return Outcome(number, change, tuple(notes), has_broken, has_alarm, is_predicted, has_survived)


def _said(forecast: Run) -> str:
    """Return the product's answer for each node, and for the cluster."""
    if not (answer := forecast.report.get("reboot")):
        return f"no answer, see {forecast.log}"
    return " | ".join(part["line"] for part in (*answer["nodes"], answer["cluster"]))


def _reasons(forecast: Run, name: str, part: str) -> list[dict[str, Any]]:
    """Return the failures or the unknown reasons in the answer for a node."""
    nodes = forecast.report.get("reboot", {}).get("nodes", ())
    return [reason for node in nodes if node["name"] == name for reason in node[part]]


def _names(forecast: Run, change: Change) -> bool:
    """Tell whether a failure of the node names the cause. For an untestable change, "could not tell" may do so."""
    failures = _reasons(forecast, change.node, "failures")
    if change.kind in _UNTESTABLE:
        failures += _reasons(forecast, change.node, "unknown")
    keys = {(failure["code"], failure["host"]) for failure in failures}
    findings = [
        finding for finding in forecast.report.get("findings", ()) if (finding["code"], finding["host"]) in keys
    ]
    texts = [
        *(failure["text"] for failure in failures),
        *(line for finding in findings for line in finding["evidence"]),
    ]
    return bool(change.cause) and any(re.search(change.cause, text, re.IGNORECASE) for text in texts)


def _repaired(story: Story, number: int) -> tuple[Run, list[str]]:
    """Repair, and repeat that with each consent that is asked for. Return the last run, and the steps of all runs."""
    steps: list[str] = []
    for attempt in (1, 2, 3):
        run = play(story, "repair-reboot", f"{number}-repair-{attempt}")
        if not run.report:
            break
        steps += [f"{step['kind']} {step['state']}" for step in run.report["done"]]
        asked = [consent for consent in asked_for(run) if consent not in story.allow]
        if not run.rc or not asked:
            break
        story = replace(story, allow=(*story.allow, *asked))
    return run, steps


if __name__ == "__main__":
    with series() as outcome_of:
        main(outcome_of, COUNT, __doc__, LABS)
