"""List the rules that a packet meets in one base chain. Unlike a walk, this goes on after a rule that drops it."""

from __future__ import annotations

from collections.abc import Callable, Generator, Iterator
from typing import NamedTuple

from ..._inspect.packets.netfilter import Act, Chain, Match, Rule
from ..._inspect.packets.packets import Kernel
from .filtering import all_hold, shown
from .owners import is_deliberate
from .trip import Packet

__all__ = ["Met", "rules_met"]


class Met(NamedTuple):
    """An action that applies to a packet, or may do so."""

    # The chain and the index of each rule that leads here, and of the rule itself. The policy follows the last rule.
    way: tuple[tuple[Chain, int], ...]
    act: Act
    # The conditions of all these rules could be evaluated.
    is_certain: bool

    @property
    def chain(self) -> Chain:
        """Return the chain that has the rule."""
        return self.way[-1][0]

    @property
    def rules(self) -> list[Rule]:
        """Return the rules on the way; none for a policy."""
        return [chain.rules[at] for chain, at in self.way if at < len(chain.rules)]

    @property
    def text(self) -> str:
        """Return the rule in the words of its tool."""
        return shown(*self.way[-1])

    @property
    def refuses(self) -> bool:
        """Tell whether the action drops the packet, or is unknown."""
        return self.act.kind in ("drop", "reject", "unknown")

    @property
    def fields(self) -> set[str]:
        """Return the fields that the rules on the way test."""
        return {name for rule in self.rules for each in rule.steps if isinstance(each, Match) for name in each.fields}

    @property
    def is_marked(self) -> bool:
        """Tell whether somebody has marked the rule as deliberate."""
        return is_deliberate(self.chain, *(each.text for each in self.rules))


def rules_met(
    kernel: Kernel, base: Chain, packet: Packet, is_skipped: Callable[[Chain], bool] = lambda chain: False
) -> Iterator[Met]:
    """Yield the actions in their order, until one certainly accepts the packet. A policy only counts if it drops."""
    chains = {each.name: each for each in kernel.chains if each.key[:3] == base.key[:3]}

    def run(chain: Chain, callers: tuple[tuple[Chain, int], ...], is_certain: bool) -> Generator[Met, None, bool]:
        """Yield the actions of a chain, and return whether the packet is certainly accepted."""
        for at, rule in enumerate(chain.rules):
            answer = all_hold([each for each in rule.steps if isinstance(each, Match)], kernel, packet, packet.ends)
            for act in (each for each in rule.steps if isinstance(each, Act) and answer is not False):
                met = Met((*callers, (chain, at)), act, is_certain and bool(answer) and act.kind != "unknown")
                yield met
                target, accepts = chains.get(act.value), False
                if target and act.kind in ("jump", "goto") and not is_skipped(target):
                    accepts = yield from run(target, met.way, met.is_certain)
                if answer and (accepts or act.kind in ("accept", "return", "goto")):
                    return accepts or act.kind == "accept"
        return False

    if not (yield from run(base, (), True)) and base.policy == "drop":
        yield Met(((base, len(base.rules)),), Act("drop"), is_certain=True)
