"""Work out which needs the defaults of firewalld, ufw or nftables.service refuse on a node. Pure.

A default is a rule or policy that refuses whatever nobody has allowed. Every other refusal is the site's, and holds.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field

from ..._inspect.packets.ip_text import is_within, network_of
from ..._inspect.packets.netfilter import Act, Chain, match
from ..._inspect.packets.packets import Kernel
from .filtering import shown
from .kernel_hops import INNER
from .needs import Need
from .owners import FIREWALLS, owner_of
from .routing import best_route, source_for
from .rule_ways import Met, rules_met
from .scopes import may_meet
from .trip import Packet

__all__ = ["Gate", "Gates", "evaluate_needs", "examples"]

_OF_POLICIES = "POLICIES_(pre|post)|_policy_|allow-host-ipv6"
# The chains in which firewalld and ufw keep what somebody has configured.
_OF_THE_SITE = re.compile(r".*_(pre|deny|post|direct)$|.*_policy_|ufw6?-(user|before)-")
# A rule that tests nothing else is meant for all packets.
_OF_A_DEFAULT = {"iif", "oif", "family", "protocol", "state"}
# Addresses for documentation, as an example of any other machine.
_OUTSIDE = {4: "192.0.2.1", 6: "2001:db8::1"}
# Ports that no firewall treats specially, as examples of any port.
_ANY_PORTS = (8011, 61011)


@dataclass(frozen=True)
class Gate:
    """A place where a manager can accept packets that it refuses by default."""

    # firewalld | ufw | nftables
    manager: str
    # Tool, family, table and name of the base chain.
    chain: tuple[str, str, str, str]
    # Of firewalld: the zone of incoming packets. For forwarded ones, the last chain of policies before the default.
    place: str
    # Of nftables: a new rule must come before the others, because the last one refuses everything.
    goes_first: bool = False


@dataclass
class Gates:
    """What the managers of a node do with the needs."""

    # The needs that get a rule at each gate.
    due: dict[Gate, dict[Need, None]] = field(default_factory=dict)
    # The texts of the defaults, each with the needs that it refuses now.
    defaults: dict[str, dict[Need, None]] = field(default_factory=dict)
    # The site's rules that may refuse some of the needed packets.
    kept: set[str] = field(default_factory=set)


def evaluate_needs(kernel: Kernel, needs: Iterable[Need], has_nftables: bool) -> Gates:
    """Judge each need in each managed base chain. `has_nftables`: nftables.service has loaded the rules of nft."""
    gates = Gates()
    bases = [(manager, each) for each in kernel.chains if (manager := _manager(kernel, each, has_nftables))]
    for need in needs:
        for manager, base in bases:
            if base.hook == need.hook and base.family in ("inet", "ip" if need.version == 4 else "ip6"):
                _judge(gates, kernel, manager, base, need)
    return gates


def _manager(kernel: Kernel, base: Chain, has_nftables: bool) -> str:
    """Return the manager of a base chain that filters, or ""."""
    if not base.hook or base.is_nat:
        return ""
    if base.tool == "nft":
        owner = owner_of(base)
        if owner == "firewalld":
            return owner if base.name.startswith("filter_") else ""
        return "nftables" if has_nftables and not owner else ""
    called = {act.value for rule in base.rules for act in rule.steps if isinstance(act, Act) and act.kind == "jump"}
    # A stopped ufw leaves empty chains behind.
    own = (each for each in kernel.chains if each.key[:3] == base.key[:3] and each.name in called and each.rules)
    owners = set(map(owner_of, own)) if base.table == "filter" else set()
    return next((each for each in FIREWALLS if each in owners), "")


def _judge(gates: Gates, kernel: Kernel, manager: str, base: Chain, need: Need) -> None:
    def is_foreign(chain: Chain) -> bool:
        return owner_of(chain) not in ("", manager)

    def is_passing(chain: Chain) -> bool:
        """What a zone allows may end with the next reload."""
        return is_foreign(chain) or (manager == "firewalld" and need.hook == "input" and chain.name.endswith("_allow"))

    for packet in examples(kernel, need):
        way = list(rules_met(kernel, base, packet, is_passing))
        defaults = [each for each in way if _is_default(manager, each)]
        before = way[: way.index(defaults[0])] if defaults else way
        own = [each.text for each in before if each.refuses and each.is_certain]
        gates.kept.update(own)
        if own or not defaults:
            continue
        calls = [each for each in before if each.act.kind in ("jump", "goto")]
        if manager == "nftables":
            gate = Gate(manager, base.key, "", goes_first=bool(defaults[0].rules))
            chains = _reachable(kernel, base)
            skipped = chains if gate.goes_first else []
        else:
            place, at = _place(manager, need, calls)
            if at is None:  # somebody's rule refuses the packet before the manager's own chains
                continue
            gate = Gate(manager, base.key, place)
            chains, skipped = (_called(kernel, base, each) for each in (calls, calls[at + 1 :]))
        texts = {each.text for each in defaults}
        gates.kept |= set(_refusing(kernel, chains, need)) - texts
        if set(_refusing(kernel, skipped, need)) <= texts:
            gates.due.setdefault(gate, {})[need] = None
            if manager != "firewalld" or any(each.refuses for each in rules_met(kernel, base, packet, is_foreign)):
                gates.defaults.setdefault(defaults[0].text, {})[need] = None


def _is_default(manager: str, met: Met) -> bool:
    if not met.refuses or met.act.kind == "unknown" or met.is_marked:
        return False
    if manager == "nftables":
        # A rate limit only spares the rule some answers.
        harmless = {*_OF_A_DEFAULT, "limit", "expression"} if "limit" in met.fields else _OF_A_DEFAULT
        later = (step for rule in met.chain.rules[met.way[-1][1] + 1 :] for step in rule.steps)
        return met.fields <= harmless and Act("accept") not in later
    if any(_OF_THE_SITE.match(chain.name) for chain, __ in met.way) or not met.is_certain:
        return False
    if manager == "ufw":
        return met.fields <= _OF_A_DEFAULT
    return not _is_shut_out(met) and met.fields <= {*_OF_A_DEFAULT, "saddr", "daddr"}


def _is_shut_out(met: Met) -> bool:
    """Tell whether the source is in firewalld's zone drop or block. In firewalld 2, another rule calls the zone."""
    sources = re.findall(r"saddr \S+ ", met.rules[-1].text) if met.rules else []
    calls = (rule.text for rule in met.chain.rules if sources and sources[0] in rule.text)
    return "saddr" in met.fields and any(each.endswith(("_drop", "_block")) for each in (met.chain.name, *calls))


def _place(manager: str, need: Need, calls: list[Met]) -> tuple[str, int | None]:
    """Return Gate.place, and the index of the call in whose chain the manager would accept the packet."""
    if manager == "ufw":
        pattern = r"ufw6?-user-()(input|forward|output)"
    elif need.hook == "input":
        pattern = r"(?:filter_)?IN_(.+)_allow"
    elif calls and calls[0].chain.tool != "nft":
        pattern = r"()FORWARD_direct"
    else:
        pattern = r"(filter_FORWARD_POLICIES(_pre|_post)?)"
    # The chains of a policy are named like those of a zone.
    own = (
        at for at, each in enumerate(calls) if not re.search(_OF_POLICIES, " ".join(r.text for r in each.rules[:-1]))
    )
    found = [(named[1], at) for at in own if (named := re.fullmatch(pattern, calls[at].act.value))]
    if "POLICIES" in pattern:  # a policy comes after all zones; before 0.9, there is none
        return found[-1][0] if found else "", len(calls)
    return found[-1] if found else ("", None)


def _called(kernel: Kernel, base: Chain, calls: list[Met]) -> list[Chain]:
    """Return those of the called chains in which firewalld or ufw keeps the site's rules."""
    names = {each.act.value for each in calls if _OF_THE_SITE.match(each.act.value)}
    return [each for each in kernel.chains if each.name in names and each.key[:3] == base.key[:3]]


def _reachable(kernel: Kernel, base: Chain) -> list[Chain]:
    chains, found = {each.name: each for each in kernel.chains if each.key[:3] == base.key[:3]}, [base]
    for chain in found:
        for act in (each for rule in chain.rules for each in rule.steps if isinstance(each, Act)):
            if act.kind in ("jump", "goto") and (target := chains.pop(act.value, None)):
                found.append(target)
    return found


def _refusing(kernel: Kernel, chains: Iterable[Chain], need: Need) -> Iterator[str]:
    """Yield the rules in these chains that may refuse a packet of the need. All firewalls drop invalid packets."""
    values = {"saddr": need.source, "daddr": need.destination, "protocol": need.protocol}
    values["dport"] = need.port if need.port.isdigit() else ""
    scope: dict[str, tuple[str, ...]] = {name: (value,) for name, value in values.items() if value}
    if need.hook == "input" and not need.destination:
        scope["daddr"] = tuple(each.address for each in kernel.own.addresses if each.device != "lo")
    for chain in chains:
        for at, rule in enumerate(chain.rules):
            refuses = any(isinstance(each, Act) and each.kind in ("drop", "reject") for each in rule.steps)
            if refuses and match("state", "invalid") not in rule.steps and may_meet(scope, rule):
                yield shown(chain, at)


def examples(kernel: Kernel, need: Need) -> Iterator[Packet]:
    """Yield a packet from each end of the need's ranges, and for pods also one from a pod of this node."""
    near = [each.text for each in kernel.own.addresses if not INNER.match(each.device)]
    state = frozenset({"established" if need.is_reply else "new"})
    for end in (0, -1):
        source, to = (_address(each, need.version, end) for each in (need.source, need.destination))
        iif, oif = (route.device if (route := best_route(kernel.own, each)) else "" for each in (source, to))
        if need.hook == "input":
            own = [each.address for each in kernel.own.addresses if is_within(each.address, need.destination)]
            own = own or [source_for(kernel, iif, source) or to]
            to, oif = own[end], ""
        elif need.hook == "output":
            source, iif = source_for(kernel, oif, to) or source, ""
        port = int(need.port.split("-")[end]) if need.port else _ANY_PORTS[end]
        is_of_pods = need.hook != "output" and "/" in need.source and not is_within(need.source, *near)
        for device in dict.fromkeys((iif, kernel.bridge or "cali0") if is_of_pods else (iif,)):
            yield Packet(need.protocol or "tcp", source, 0, to, port, iif=device, oif=oif, state=state)


def _address(place: str, version: int, end: int) -> str:
    network = network_of(place)
    return str(network[end]) if network else _OUTSIDE[version]
