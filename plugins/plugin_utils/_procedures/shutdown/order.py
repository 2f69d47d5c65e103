"""The steps of a shutdown, when each of them ends, and the nodes that it would miss. Pure."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from itertools import accumulate
from typing import NamedTuple

from .roll import Member
from .survey import Survey
from .turns import Turn

__all__ = ["LEAST", "STEPS", "Step", "ends", "lacking", "last_round", "step_of", "steps_for"]

LEAST = 40  # seconds: the shortest deadline


class Step(NamedTuple):
    """One step, which all hosts take together."""

    name: str
    title: str
    # The part of a deadline that is over at its end. A step that ends earlier leaves its time to the next one.
    until: float
    # Its seconds without a deadline, beyond the longest grace period of its containers.
    spare: int


# The steps of a cluster that has only one round, that of the applications (see turns.py).
STEPS = (
    Step("controllers", "stop the kubelets, controller managers and schedulers", 0.15, 30),
    Step("applications", "stop the applications", 0.58, 10),
    Step("volumes", "unmount their volumes", 0.68, 120),
    Step("storage", "stop the storage", 0.76, 10),
    Step("workers", "stop what is left on the workers", 0.79, 10),
    Step("control_plane", "stop the control plane", 0.82, 10),
    Step("etcd", "stop etcd", 0.86, 30),
    Step("off", "power off", 1, 180),
)
_LEAST_SHARE = 0.2  # of all pods: a round with fewer pods gets as much of a deadline as if it had so many


def steps_for(turns: Iterable[Turn]) -> tuple[Step, ...]:
    """Return the steps for pods with these turns. The rounds share the time of the applications and their volumes."""
    pods = Counter(turn for turn in turns if isinstance(turn, int))
    controllers, applications, volumes, *later = STEPS
    if not max(pods, default=0):
        return STEPS
    weights = [max(pods[number], _LEAST_SHARE * pods.total()) for number in range(max(pods) + 1)]
    span = volumes.until - controllers.until
    for_unmounts = (volumes.until - applications.until) / span
    rounds, until = [], controllers.until
    for number, weight in enumerate(weights):
        share = span * weight / sum(weights)
        until += share
        stop, unmount = applications, volumes
        if number:
            stop = stop._replace(name=f"servers_{number}", title="stop the replicas and storage servers of those pods")
            unmount = unmount._replace(name=f"volumes_{number}")
        rounds += [stop._replace(until=until - share * for_unmounts), unmount._replace(until=until)]
    return (controllers, *rounds, *later)


def last_round(steps: Iterable[Step]) -> int:
    """Return the number of the last round that these steps have."""
    return sum(step.name.startswith("servers_") for step in steps)


def step_of(turn: Turn, steps: Sequence[Step]) -> str:
    """Return the name of a turn's step. A host that joins late may need a round that the steps lack."""
    if isinstance(turn, str):
        return turn
    name = f"servers_{turn}" if turn else "applications"
    return name if any(step.name == name for step in steps) else "storage"


def ends(steps: Sequence[Step], seconds: float | None, graces: Mapping[str, int], factor: int = 1) -> dict[str, float]:
    """Return after how many seconds each step ends at the latest. `graces` has the longest grace period of each."""
    if seconds is not None:
        return {step.name: step.until * seconds for step in steps}
    lengths = (graces.get(step.name, 0) + step.spare * factor for step in steps)
    return dict(zip((step.name for step in steps), accumulate(lengths), strict=True))


def lacking(nodes: Iterable[Member], surveys: Iterable[Survey], silent: Mapping[str, str]) -> list[str]:
    """Return the nodes that are no host of the inventory. `silent` maps each host without a survey to its address."""
    known = {word for survey in surveys for word in (*survey.addresses, _short(survey.host_name))}
    others = [node for node in nodes if not {node.address, _short(node.name)} & known]
    words = {word for host, address in silent.items() for word in (_short(host), _short(address))}
    unmatched = [node.name for node in others if not {node.address, _short(node.name)} & words]
    return unmatched if len(others) > len(silent) else []  # a silent host may have any name


def _short(name: str) -> str:
    """Return a host name without its domain, and an address as it is."""
    return name if re.fullmatch(r"[0-9.]+", name) else name.lower().partition(".")[0]
