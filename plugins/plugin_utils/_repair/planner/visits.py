"""Which hosts each phase of a run has to visit, and in which order. Pure."""

from __future__ import annotations

from collections.abc import Collection

from ...model import Diagnosis
from .. import registry
from ..phases import PHASE

__all__ = ["order"]

_NOT_VISITED = ("host.unreachable", "host.distribution")  # hosts that no repair ever visits


def order(diagnosis: Diagnosis, leaders: Collection[str] = (), workers: Collection[str] = ()) -> dict[str, list[str]]:
    """Map each phase to the hosts that its play must visit, in the plan's order.

    Hosts with a step come first, then those that a step leads there, then hosts with another finding of the layer or a
    check that could not tell: an earlier repair may uncover what is hidden now, and the role judges afresh when it gets
    there. The controllers of `leaders` are restarted last, so that they lead as long as they can. `workers` holds the
    workers' names.
    """
    visits: dict[str, list[str]] = {}
    steps = [(step, registry.KINDS[step.kind].visits) for step in diagnosis.steps]
    repairs = [(f.host, registry.KINDS[f.repair]) for f in diagnosis.findings if f.repair]
    for phase, declared in PHASE.items():
        codes = declared.codes or (f"{phase}.",)
        hosts = [s.host for s in diagnosis.steps if s.phase == phase]
        led = [step.host for step, leads in steps if phase in leads.own]
        led += [host for s, leads in steps if s.phase == phase and leads.others for host in leads.others(s.args)]
        if any(phase in leads.everyone and leads.when(step.args) for step, leads in steps):
            led += [o.host for o in diagnosis.outcomes]
        hosts += [host for host in led if not declared.is_of_masters or host not in workers]
        hosts += [host for host, kind in repairs if kind.phase == phase]
        hosts += [f.host for f in diagnosis.findings if f.code.startswith(codes) and f.code not in _NOT_VISITED]
        hosts += [o.host for o in diagnosis.unknown if o.code.startswith(codes)]
        places = {(host, kind.visits.place) for host, kind in repairs if kind.phase == phase}
        visits[phase] = sorted(dict.fromkeys(hosts), key=lambda h: ((h, "first") not in places, (h, "last") in places))
    visits["controllers"].sort(key=lambda host: host in leaders)
    return visits
