"""Work out which rules an ACCEPT at the top of a node's input chains would skip, and which ports must stay closed."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from ..._inspect.packets.packets import Kernel
from .owners import FIREWALLS, owner_of
from .routing import best_route, source_for
from .rule_ways import Met, rules_met
from .trip import Packet

__all__ = ["Opening", "Openings", "judge_openings"]

_SINGLING = {"saddr", "dport"}


class Opening(NamedTuple):
    """Connections from one IPv4 address to one port."""

    source: str
    protocol: str
    port: int


@dataclass(frozen=True)
class Openings:
    """What may be opened, the rules that it skips, and the rules for whose sake the rest stays closed."""

    opened: tuple[Opening, ...]
    skipped: tuple[str, ...]
    kept: tuple[str, ...]


@dataclass(frozen=True)
class _Refusal:
    """A rule or policy that drops a packet, or may do so."""

    text: str
    # The conditions of the rule, and of those that lead to it, could be evaluated.
    is_certain: bool
    # The rule, or one that leads to it, names a source or a port.
    singles_out: bool
    # Somebody has marked the rule as deliberate, or a program such as fail2ban has written it.
    is_wanted: bool


def judge_openings(kernel: Kernel, wanted: Sequence[Opening], failed: Collection[Opening]) -> Openings:
    """Leave out each opening that a rule refuses on purpose. The rules that stop the `failed` ones are the fault."""
    found = {each: list(_refusals(kernel, each)) for each in wanted}
    blamed = {refusal.text for each in failed for refusal in found[each]}
    kept = {
        refusal.text: None
        for refusals in found.values()
        for refusal in refusals
        if refusal.is_certain and (refusal.is_wanted or (refusal.singles_out and refusal.text not in blamed))
    }
    opened = tuple(each for each in wanted if not any(it.is_certain and it.text in kept for it in found[each]))
    return Openings(opened, tuple(sorted({it.text for each in opened for it in found[each]})), tuple(sorted(kept)))


def _refusals(kernel: Kernel, opening: Opening) -> Iterator[_Refusal]:
    """Yield each rule that would stop the connection if the earlier ones did not."""
    route = best_route(kernel.own, opening.source)
    device = route.device if route else ""
    address = source_for(kernel, device, opening.source)
    packet = Packet(opening.protocol, opening.source, 0, address, opening.port, iif=device, state=frozenset({"new"}))
    for base in kernel.chains:
        # iptables only gets a rule in its table "filter".
        is_opened = base.family != "ip6" and not base.is_nat and (base.tool == "nft" or base.table == "filter")
        if base.hook == "input" and is_opened:
            yield from (_refusal(each) for each in rules_met(kernel, base, packet) if each.refuses)


def _refusal(met: Met) -> _Refusal:
    is_managed = bool(met.rules) and owner_of(met.chain, met.rules[-1].text) not in ("", *FIREWALLS)
    return _Refusal(met.text, met.is_certain, bool(met.fields & _SINGLING), is_managed or met.is_marked)
