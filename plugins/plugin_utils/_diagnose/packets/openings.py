"""Work out which rules an ACCEPT at the top of a node's input chains would skip, and which ports must stay closed."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass

from ..._inspect.packets.packets import Kernel
from .managers import examples
from .needs import Need
from .owners import FIREWALLS, owner_of
from .rule_ways import Met, rules_met

__all__ = ["Openings", "evaluate_openings"]

# A rule that tests one of these fields, or follows one that does, is meant for a certain source or port.
_SINGLING = {"saddr", "dport"}


@dataclass(frozen=True)
class Openings:
    """What may be opened, the rules that it skips, and the rules for whose sake the rest stays closed."""

    opened: tuple[Need, ...]
    skipped: tuple[str, ...]
    kept: tuple[str, ...]


def evaluate_openings(kernel: Kernel, wanted: Sequence[Need], failed: Collection[Need]) -> Openings:
    """Leave out each need that a rule refuses on purpose. The rules that stop the `failed` ones are the fault."""
    found = {need: list(_refusals(kernel, need)) for need in wanted}
    blamed = {met.text for need in failed for met in found[need]}
    certain = {need: [met for met in refusals if met.is_certain] for need, refusals in found.items()}
    kept = {
        met.text
        for refusals in certain.values()
        for met in refusals
        if _is_wanted(met) or (met.fields & _SINGLING and met.text not in blamed)
    }
    opened = tuple(need for need in wanted if not any(met.text in kept for met in certain[need]))
    return Openings(opened, tuple(sorted({met.text for need in opened for met in found[need]})), tuple(sorted(kept)))


def _refusals(kernel: Kernel, need: Need) -> Iterator[Met]:
    """Yield each rule or policy that would stop the connection if the earlier ones did not."""
    packet = next(examples(kernel, need))
    for base in kernel.chains:
        if base.hook == "input" and base.family != "ip6" and not base.is_nat:
            yield from (met for met in rules_met(kernel, base, packet) if met.refuses)


def _is_wanted(met: Met) -> bool:
    """Tell whether somebody has marked the rule as deliberate, or a program such as fail2ban has written it."""
    return met.is_marked or (bool(met.rules) and owner_of(met.chain, met.rules[-1].text) not in ("", *FIREWALLS))
