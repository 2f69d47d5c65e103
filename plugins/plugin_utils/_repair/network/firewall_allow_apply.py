"""Add the rules on trial: the firewall that stops the packets may be another one, between the nodes."""

from __future__ import annotations

import zlib
from collections.abc import Iterator
from dataclasses import replace

from ..._diagnose.network.failed import fails_no_more
from ...model import Step
from ..step_report import Part
from ..trial import Act, on_trial
from ..trial_criteria import connections_work, functions_work
from ..work import Work
from .firewall_allow_plan import SCRIPTS, FirewallAllowArgs
from .firewall_open_apply import ports_answer

__all__ = ["apply"]

# Seconds: the step of the node at the other end may take longer, and a network plugin has to reach its peers again.
_PATIENCE = 90


def apply(work: Work, step: Step[FirewallAllowArgs]) -> Iterator[Part]:
    """Run the commands, and take them back unless a failed connection is made then."""
    args = step.args
    # A run may have several such steps on a node, and each takes back only its own rules.
    notes = f".{zlib.crc32(str(list(args['commands'])).encode()):08x}"

    def allow() -> Iterator[Part]:
        yield work.outcome(work.pipe(SCRIPTS, {"commands": args["commands"], "notes": notes}), step.title)

    def take_back(is_certain: bool) -> Iterator[Part]:
        yield work.outcome(work.pipe("firewall_close.sh", {"notes": notes}), step.title)

    if args["has_ports"]:
        criterion = ports_answer(work, step.host)
    elif args["connections"]:
        criterion = connections_work(work, args["connections"], fails_no_more)
    else:
        criterion = functions_work(work, args["functions"])
    part = on_trial(work, step, [Act(allow, take_back, "the new rules")], replace(criterion, seconds=_PATIENCE)).part
    yield part
    if part.changed and not part.failed:
        yield Part(lines=tuple(args["caveats"]))
