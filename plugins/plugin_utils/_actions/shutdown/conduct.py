"""Plans a shutdown from the surveys, and releases each step when all hosts have finished the one before."""

from __future__ import annotations

import json
import socket
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime, timezone
from functools import partial
from pathlib import Path
from typing import Any

from ..._diagnose.common.node_gates import briefly
from ..._diagnose.common.sizes import counted, grouped
from ..._inspect.shutdown import Record
from ..._report.terminal import Tone
from ..._transport.waiting import scaled
from ...codec import to_plain
from .crew import Crew, Host
from .order import STEPS, ends, lacking, storage_namespaces, turns
from .survey import Container, Roll, Survey

__all__ = ["Conductor", "Wish"]

_PATIENCE = 60  # seconds for the surveys, without a deadline
_PAUSE, _OWN_PAUSE = 1, 4  # seconds between the release of the power-off and its beginning
_MACHINE_ID = Path("/etc/machine-id")


@dataclass(frozen=True)
class Wish:
    """What the operator has asked for."""

    run: str
    # The time.monotonic() of the call.
    called: float
    # The seconds from then until all machines must be off; None for planned work.
    within: int | None
    back_on: str | None
    # Each host of the inventory -> its address there.
    addresses: Mapping[str, str]
    masters: tuple[str, ...]
    # The masters and the etcd hosts.
    central: tuple[str, ...]
    # Hosts that need not answer.
    expected_down: frozenset[str] = frozenset()
    storage: frozenset[str] = frozenset()


class Conductor:
    """One shutdown. `say` gets a host or "", a sentence, and its tone."""

    def __init__(self, crew: Crew, wish: Wish, say: Callable[[str, str, Tone], None]) -> None:
        self._crew, self._wish, self._say = crew, wish, say
        self._hosts = list(crew.hosts.values())
        self._began = datetime.now(timezone.utc)
        self._planned: set[str] = set()
        self._released = 0  # steps
        self._ends: dict[str, float] = {}
        self._zero = wish.called  # of the times that are printed
        self._told: set[tuple[str, str]] = set()
        self.problems: list[str] = []

    @property
    def surveys(self) -> list[Survey]:
        """Return the surveys that have arrived."""
        return [host.survey for host in self._hosts if host.survey]

    @property
    def roll(self) -> Roll | None:
        """Return what the first API server has said."""
        return next(filter(None, self._crew.rolls.values()), None)

    def survey(self) -> None:
        """Wait for the hosts and for one API server. With a deadline, a host that takes longer joins later."""

        def is_over() -> bool:
            has_roll = self.roll is not None or len(self._crew.rolls) == len(self._wish.masters)
            return has_roll and all(host.survey or host.why for host in self._hosts)

        within = self._wish.within
        self._crew.wait(time.monotonic() + (min(within / 12, _PATIENCE) if within else scaled(_PATIENCE)), is_over)

    def unreached(self) -> list[str]:
        """Say which hosts have not answered, and why."""
        silent = (host for host in self._hosts if not host.survey and host.name not in self._wish.expected_down)
        return [
            f"{briefly(names)} cannot be switched off: {why}" if why else f"{briefly(names)} did not answer in time"
            for why, names in grouped((host.why, host.name) for host in silent).items()
        ]

    def unlisted(self) -> list[str]:
        """Return the Ready nodes that the inventory lacks."""
        silent = {host.name: self._wish.addresses[host.name] for host in self._hosts if not host.survey}
        return lacking(self.roll.nodes, self.surveys, silent) if self.roll else []

    def _turns(self, survey: Survey) -> dict[str, str]:
        return turns(survey, storage_namespaces(self.surveys), self._wish.storage, survey.host in self._wish.central)

    def _by_step(self) -> dict[str, list[Container]]:
        steps = {uid: step for survey in self.surveys for uid, step in self._turns(survey).items()}
        return grouped((steps[one.uid], one) for survey in self.surveys for one in survey.containers)

    def _schedule(self) -> dict[str, float]:
        """Return the time.monotonic() at which each step ends, if the first begins now."""
        now, within = time.monotonic(), self._wish.within
        graces = {step: max(one.grace for one in same) for step, same in self._by_step().items()}
        left = max(self._wish.called + within - now, 0) if within else None
        return {step: now + seconds for step, seconds in ends(left, graces, scaled(1)).items()}

    def plan(self) -> Iterator[str]:
        """Yield a line for each step: what it stops, and when it ends at the latest."""
        containers, schedule = self._by_step(), self._schedule()
        self._zero = self._wish.called if self._wish.within else time.monotonic()
        for number, step in enumerate(STEPS, 1):
            same = containers.get(step.name, [])
            pods = grouped((namespace, uid) for namespace, uid in sorted({(one.namespace, one.uid) for one in same}))
            what = ", ".join(f"{counted(uids, 'pod')} in {namespace}" for namespace, uids in pods.items())
            if same and step.name in ("applications", "storage"):
                slowest = max(same, key=lambda one: one.grace)
                what += f"; the longest grace period is {slowest.grace} s, of {slowest.namespace}/{slowest.pod}"
            elif step.name == "off":
                what = ", ".join(survey.host for survey in self.surveys)
            yield f"{number}. {step.title}, by {schedule[step.name] - self._zero:.0f} s{what and f': {what}'}"

    def stop(self) -> None:
        """Take all steps, and wait until the machines no longer answer."""
        self._began, self._ends = datetime.now(timezone.utc), self._schedule()
        self._say("", "From here on, the nodes finish by themselves, also after Ctrl-C.", "")
        for step in STEPS[:-1]:
            self._say("", f"{self._elapsed()}: {step.title}", "")
            self._released += 1
            for name in self._planned:
                self._crew.send(name, 0)
            self._crew.wait(self._ends[step.name], partial(self._has_finished, step.name))
        self._say("", f"{self._elapsed()}: {STEPS[-1].title}", "")
        self._power_off()

    def _elapsed(self) -> str:
        return f"{time.monotonic() - self._zero:.0f} s"

    def _has_finished(self, step: str) -> bool:
        """Follow the hosts, and tell whether all have finished the step.

        A host that is lost after it has begun goes on by the clock, so the others must not be ahead of that.
        """
        self._follow()
        awaited = (host for host in self._hosts if host.has_begun or not host.why)
        return all(step in host.done for host in awaited if host.survey or host.name not in self._wish.expected_down)

    def _follow(self) -> None:
        """Give each surveyed host its plan, and print what the hosts have reported."""
        for host in self._hosts:
            if host.survey and not host.survey.foreign and host.name not in self._planned:
                self._planned.add(host.name)
                self._crew.send(host.name, self._plan_of(host.survey))
                for __ in range(self._released):
                    self._crew.send(host.name, 0)
            lines = [line for step in host.done.values() for line in step]
            if host.has_begun and host.why and "off" not in host.done:
                lines.append("note no answer, so the others keep to the latest times, as this host does by itself")
            for line in (line for line in lines if (host.name, line) not in self._told):
                self._told.add((host.name, line))
                kind, text = line.split(" ", 1)
                self._say(host.name, text, "critical" if kind == "problem" else "warning")
                if kind == "problem":
                    self.problems.append(f"{host.name}: {text}")

    def _plan_of(self, survey: Survey) -> dict[str, Any]:
        """Return the arguments of a host's steps. A host that joins late shares out the time that is left."""
        schedule = self._schedule()
        record = Record(
            self._wish.run,
            self._began,
            self._wish.within,
            self._wish.back_on,
            survey.host,
            survey.boot_id,
            hosts=tuple(host.name for host in self._hosts if host.survey),
            unreached=tuple(host.name for host in self._hosts if not host.survey),
            pods=tuple(sorted({f"{one.namespace}/{one.pod}" for one in survey.containers if not one.is_static})),
            workloads=self.roll.workloads if self.roll and survey.host in self._wish.masters else None,
        )
        return {
            "schedule": [f"{step} {int(end + survey.clock)}" for step, end in schedule.items()],
            "late": [f"{uid} {step}" for uid, step in self._turns(survey).items() if step != "applications"],
            "hard": bool(self._wish.within),
            "record": json.dumps(to_plain(record)),
            "seconds": int(schedule["off"] - time.monotonic()) + 60,
        }

    def _power_off(self) -> None:
        """Release the last step: for the controller's own machine last, if that is a node."""
        own = [host for host in self._hosts if host.survey and _is_this_machine(host.survey)]
        others = [host for host in self._hosts if host not in own]
        told: set[str] = set()

        def is_over() -> bool:
            self._follow()
            for name in self._planned - told - {host.name for host in own}:
                told.add(name)
                self._crew.send(name, _PAUSE)
            return all(host.is_silent or host.why for host in others if host.survey)

        # At the end of the step before, the own machine goes down by itself.
        self._crew.wait(self._ends["etcd" if own else "off"], is_over)
        is_over()
        for host in own:
            self._crew.send(host.name, _OWN_PAUSE)
        self._crew.wait(time.monotonic() + _OWN_PAUSE, lambda: all("off" in host.done for host in own))
        if off := [host.name for host in others if host.is_silent]:
            self._say("", f"{self._elapsed()}: {briefly(off)} no longer {'answer' if off[1:] else 'answers'}", "")
        for host in own:
            self._say(host.name, "this machine powers off now", "")
        self.problems += [problem for host in others if (problem := self._left_on(host))]

    def _left_on(self, host: Host) -> str:
        """Say why a host may still be on, or did not stop in order. Return "" if it is known to have stopped."""
        if host.is_silent or (not host.survey and host.name in self._wish.expected_down):
            return ""
        if not host.has_begun:
            return (
                f"{host.name} was not switched off: {host.why or (host.survey and host.survey.foreign) or 'no answer'}"
            )
        if "off" in host.done:
            return f"{host.name} still answers, although it has begun to power off"
        return f"{host.name} was last heard after {counted(host.done, 'step')}, and takes the others by itself"


def _is_this_machine(survey: Survey) -> bool:
    """Tell whether the controller runs on that host. Cloned machines may have the same ID."""
    with suppress(OSError):
        return (survey.host_name, survey.machine_id) == (socket.gethostname(), _MACHINE_ID.read_text("ascii").strip())
    return False
