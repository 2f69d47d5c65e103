"""Work out which rules an ACCEPT at the top of a node's input chains would skip, and which ports must stay closed."""

from __future__ import annotations

from collections.abc import Collection, Generator, Iterator, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from ..._inspect.packets.netfilter import Act, Chain, Match
from ..._inspect.packets.packets import Kernel
from .filtering import all_hold, shown
from .owners import FIREWALLS, is_deliberate, owner_of
from .routing import best_route, source_for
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
    chains = {each.key: each for each in kernel.chains if each.family != "ip6"}

    def run(chain: Chain, callers: tuple[tuple[Chain, int], ...], is_certain: bool) -> Generator[_Refusal, None, bool]:
        """Yield the refusals of a chain, and return whether the packet is certainly accepted."""
        for at, rule in enumerate(chain.rules):
            answer = all_hold([each for each in rule.steps if isinstance(each, Match)], kernel, packet, packet.ends)
            for act in (each for each in rule.steps if isinstance(each, Act) and answer is not False):
                way, target = (*callers, (chain, at)), chains.get((*chain.key[:3], act.value))
                if act.kind in ("drop", "reject", "unknown"):
                    yield _refusal(way, is_certain and bool(answer) and act.kind != "unknown")
                accepts = False
                if target and act.kind in ("jump", "goto"):
                    accepts = yield from run(target, way, is_certain and bool(answer))
                if answer and (accepts or act.kind in ("accept", "return", "goto")):
                    return accepts or act.kind == "accept"
        return False

    for base in (each for each in chains.values() if each.hook == "input" and not each.is_nat):
        # iptables only gets a rule in its table "filter".
        is_opened = base.tool == "nft" or base.table == "filter"
        if is_opened and not (yield from run(base, (), True)) and base.policy == "drop":
            yield _Refusal(shown(base, len(base.rules)), is_certain=True, singles_out=False, is_wanted=False)


def _refusal(way: tuple[tuple[Chain, int], ...], is_certain: bool) -> _Refusal:
    rules, (chain, at) = [each.rules[number] for each, number in way], way[-1]
    conditions = (each for rule in rules for each in rule.steps if isinstance(each, Match))
    named = {name for each in conditions for name in each.fields}
    is_managed = owner_of(chain, chain.rules[at].text) not in ("", *FIREWALLS)
    is_wanted = is_managed or is_deliberate(chain, *(each.text for each in rules))
    return _Refusal(shown(chain, at), is_certain, bool(named & _SINGLING), is_wanted)
