"""Lead a packet through conntrack and the chains of iptables and nftables on one node."""

from __future__ import annotations

import ipaddress
import re
from dataclasses import replace

from ..._inspect.packets.ip_text import version_of
from ..._inspect.packets.netfilter import Act, Chain, Match
from ..._inspect.packets.packets import Kernel
from .interfaces import wrong_sysctl
from .matching import every, holds
from .node_ports import unserved_port
from .owners import FIREWALLS, advice, is_deliberate, owner_of
from .routing import is_local, source_for, way_back
from .rule_changes import PAYLOAD, can_move, delete_rule, exempt
from .scopes import covers, may_meet, needed, own_scope
from .services import entries, untranslated
from .trip import Ends, Lost, Packet, Trip, Unknown, as_typed

__all__ = ["Passage", "all_hold", "shown"]

_CONNTRACK, _DNAT, _SNAT = -200, -100, 100  # priorities
_TABLE = "net/netfilter/nf_conntrack"
_TCP_FLAGS = (0x02, 0x12, 0x10)  # by the packet's turn


class Passage:
    """The way of one packet through the hooks of one node."""

    def __init__(self, trip: Trip, host: str, packet: Packet) -> None:
        """Begin with the packet as it arrives. The hooks change it in place."""
        self._trip, self._host, self._packet = trip, host, packet
        self._world, self._kernel = trip.world, trip.world.kernels[host]
        self._family = "ip6" if version_of(packet.daddr) == 6 else "ip"
        self._chains = {each.key: each for each in self._kernel.chains if each.family in (self._family, "inet")}
        self._arrived = packet.ends
        self._leaves, self._first = trip.tracked.get((host, packet.ends), (packet.ends, packet.ends))
        # The owners of the chains that the current base chain has led to.
        self._met: set[str] = set()
        # The rules that have led to the current chain.
        self._callers: list[str] = []
        self._is_tracked, self._hook = False, ""
        # A rule that has kept the packet from the NAT rules, and belongs to no component.
        self._bypass: tuple[Chain, int] | None = None

    def hook(self, name: str) -> None:
        """Run the base chains of a hook in their order. Raise Lost if one drops the packet."""
        packet, self._hook = self._packet, name
        chains = sorted((each for each in self._chains.values() if each.hook == name), key=lambda each: each.priority)
        is_entry = name in ("prerouting", "output")
        nat = _DNAT if is_entry else _SNAT
        self._filter([each for each in chains if each.priority <= _CONNTRACK])
        if is_entry:
            self._track()
        self._filter([each for each in chains if _CONNTRACK < each.priority <= nat])
        if "new" in packet.state:
            any(self._base(each) == "translated" for each in chains if each.is_nat)
        elif "established" in packet.state and is_entry:
            packet.daddr, packet.dport = self._leaves[2:]
        elif "established" in packet.state and name != "forward":
            packet.saddr, packet.sport = self._leaves[:2]
        self._filter([each for each in chains if each.priority > nat])
        if name in ("input", "postrouting"):
            self._confirm()

    def filters(self, name: str) -> None:
        """Run only the filters of a hook. IPVS takes a packet after those of input, and sends it through output."""
        self._hook = name
        self._filter(sorted((it for it in self._chains.values() if it.hook == name), key=lambda it: it.priority))

    def require_backend(self) -> None:
        """Raise Lost or Unknown if the packet still has the address of a Service."""
        host, address, world = self._host, self._packet.daddr, self._world
        is_node_port = (address, self._packet.dport) == self._trip.node_port and is_local(self._kernel, address)
        if is_node_port and (lost := unserved_port(world, host, self._packet.dport)):
            raise self._misled(*self._bypass, f"keeps {self._packet} from their NodePort") if self._bypass else lost
        if not world.is_service(address) or is_local(self._kernel, address):
            return
        own = entries(self._kernel, address)
        if self._bypass and own and all(each.has_endpoints for each in own):
            raise self._misled(*self._bypass, f"keeps {self._packet} from the rules of their Service")
        raise untranslated(world, host, self._packet)

    def _track(self) -> None:
        packet, self._is_tracked = self._packet, True
        if "untracked" in packet.state:
            return
        if (self._host, self._arrived) in self._trip.tracked:
            first, last = self._first, self._trip.tracked[self._host, self._first][0]
            words = {"established": True, "dnat": first[2:] != last[2:], "snat": first[:2] != last[:2]}
            packet.state = frozenset(word for word, is_so in words.items() if is_so)
        elif packet.turn != 1 or packet.protocol != "tcp":
            packet.state = frozenset({"new"})
            most, used = (int(self._kernel.sysctls.get(f"{_TABLE}_{name}", 0)) for name in ("max", "count"))
            if 0 < most <= used:
                effect = "conntrack's table is full and drops new connections"
                raise wrong_sysctl(self._trip, self._host, f"{_TABLE}_max", str(2 * used), effect)

    def _confirm(self) -> None:
        """Remember a new connection in both directions."""
        trip, host, first, last = self._trip, self._host, self._arrived, self._packet.ends
        if "new" in self._packet.state:
            trip.tracked[host, first] = last, first
            trip.tracked[host, _reversed(last)] = _reversed(first), first
        trip.note(host, "filter", f"no rule drops {self._packet}")
        for gap in self._kernel.gaps:
            trip.note(host, "filter", gap, "unread")

    def _filter(self, chains: list[Chain]) -> None:
        for chain in chains:
            if not chain.is_nat:
                self._base(chain)

    def _base(self, chain: Chain) -> str:
        self._met = set()
        verdict = self._run(chain)
        if not verdict and chain.policy == "drop":
            raise self._dropped(chain, len(chain.rules), "drop")
        return verdict

    def _run(self, chain: Chain) -> str:
        """Return "accept" or "translated", or "" if the packet returns from the chain."""
        self._met.add(owner_of(chain))
        for at, rule in enumerate(chain.rules):
            acts = [each for each in rule.steps if isinstance(each, Act)]
            for act in acts if acts and self._applies(chain, at) else ():
                skips_nat = act.kind == "notrack" or (chain.is_nat and act.kind in ("accept", "return"))
                if skips_nat and not owner_of(chain, rule.text):
                    self._bypass = chain, at
                verdict = self._act(chain, at, act)
                if verdict or act.kind in ("return", "goto"):
                    return verdict
        return ""

    def _applies(self, chain: Chain, at: int) -> bool:
        conditions = [each for each in chain.rules[at].steps if isinstance(each, Match)]
        certain = [each for each in conditions if each.fields != ("chance",)]
        answer = all_hold(certain, self._kernel, self._packet, self._first)
        if answer is False or (answer and certain == conditions):
            return answer
        return self._trip.choose((self._host, chain.key, at), None if answer else self._doubt(chain, at))

    def _doubt(self, chain: Chain, at: int) -> Unknown:
        steps = chain.rules[at].steps
        needs = next((f" without the program {it.needs}" for it in steps if isinstance(it, Match) and it.needs), "")
        is_verdict = all(it.kind in ("accept", "drop", "reject", "return") for it in steps if isinstance(it, Act))
        says = f"a rule on {self._host} cannot be evaluated{needs}: {shown(chain, at)}"
        return Unknown(self._host, "filter", says, (self._host, chain.key, at) if is_verdict else None)

    def _act(self, chain: Chain, at: int, act: Act) -> str:
        packet = self._packet
        if act.kind in ("drop", "reject"):
            raise self._dropped(chain, at, act.kind)
        if act.kind in ("jump", "goto") and (target := self._chains.get((*chain.key[:3], act.value))):
            self._callers.append(chain.rules[at].text)
            verdict = self._run(target)
            self._callers.pop()
            return verdict
        if act.kind in ("dnat", "snat"):
            (self._redirect if act.kind == "dnat" else self._disguise)(chain, at, act)
            packet.state |= {act.kind}
            return "translated"
        if act.kind == "mark":
            flip, clear = (int(each, 0) for each in act.value.split("/"))
            packet.mark = packet.mark & ~clear ^ flip
        elif act.kind == "notrack":
            packet.state = packet.state if self._is_tracked else frozenset({"untracked"})
        elif act.kind not in ("accept", "return"):
            raise self._doubt(chain, at)
        return "accept" if act.kind == "accept" else ""

    def _redirect(self, chain: Chain, at: int, act: Act) -> None:
        """Translate the destination. A hand-made rule may lead to another address of the same server."""
        packet, world = self._packet, self._world
        to, port = act.value or source_for(self._kernel, packet.iif or "lo", packet.saddr), act.port or packet.dport
        home = world.home(packet.daddr)
        # A cloud may translate a public address to that of the node.
        is_other = port != packet.dport or (world.home(to) != home and not ipaddress.ip_address(to).is_global)
        is_virtual = world.is_pod(packet.daddr) or world.is_service(packet.daddr)
        is_by_hand = not owner_of(chain, chain.rules[at].text) or chain.name == "KUBE-SERVICES"
        is_astray = packet.daddr in world.endpoints and not (world.home(to) and str(port) in world.api_ports)
        if is_by_hand and (is_virtual or is_astray or (home and is_other)):
            raise self._misled(chain, at, f"sends {packet} to port {port} of {to} instead")
        self._trip.note(self._host, "NAT", f"{packet.daddr} is translated to port {port} of {to}")
        packet.daddr, packet.dport = to, port

    def _disguise(self, chain: Chain, at: int, act: Act) -> None:
        """Translate the source."""
        packet = self._packet
        source = act.value or source_for(self._kernel, packet.oif, packet.daddr)
        if not is_local(self._kernel, source) and self._world.home(source) != self._host:
            if not self._world.home(packet.daddr):
                raise self._doubt(chain, at)
            raise self._misled(chain, at, f"gives {packet} the source {source}, which the node does not have")
        packet.saddr = source

    def _blamed(self, chain: Chain, at: int, kind: str, does: str) -> Lost:
        """Name a rule, or after the last rule the chain's policy."""
        text = chain.rules[at].text if at < len(chain.rules) else None
        tool = "nftables" if chain.tool == "nft" else chain.tool
        says = f"{'the policy' if text is None else 'a rule'} of the {tool} chain {chain.name} on {self._host} {does}"
        words = re.sub(r"-m \w+|--reject-with \S+|counter|/32", "", "drop" if text is None else text).split()
        words += [chain.name] if chain.tool != "nft" else (["policy", chain.hook] if text is None else [])

        def elsewhere(kernel: Kernel) -> str:
            other = next((each for each in kernel.chains if each.key == chain.key), None)
            if other is None:
                return "no such chain"
            if text is None:
                return f"the policy {other.policy}"
            return "no such rule" if all(each.text != text for each in other.rules) else ""

        owner = owner_of(chain, text or "")
        if chain.hook and at >= len(chain.rules) - 1:
            owner = owner or next((each for each in FIREWALLS if each in self._met), "")
        command = advice(owner, self._packet, chain) if owner else ""
        lost = Lost(self._host, kind, says, (), shown(chain, at), tuple(words), elsewhere, owner, command)
        return replace(lost, place=(self._host, chain.key, at))

    def _misled(self, chain: Chain, at: int, does: str) -> Lost:
        """Blame a NAT rule. Only the cluster has a use for a rule about the addresses of pods or Services."""
        world, lost = self._world, self._blamed(chain, at, "NAT", does)
        is_inner = covers({"daddr": (*world.pod_networks, *world.service_networks, *world.services)}, chain.rules[at])
        return self._with_changes(lost, chain, at, is_inner)

    def _dropped(self, chain: Chain, at: int, verb: str) -> Lost:
        """Blame a rule or a policy that drops the packet."""
        # A hop of the kind "filter" closes a port of the node, which firewall_allow can open.
        is_port = self._hook == "input" and chain.table != "mangle" and "-" not in chain.tool
        lost = self._blamed(chain, at, "filter" if is_port else f"{self._hook} filter", f"{verb}s {self._packet}")
        return self._with_changes(lost, chain, at)

    def _with_changes(self, lost: Lost, chain: Chain, at: int, is_useless: bool = False) -> Lost:
        """Exempt the needed packets from the rule. Delete a rule that has no comment and no other use."""
        packet, world, rule = self._packet, self._world, chain.rules[at] if at < len(chain.rules) else None
        if lost.owner:
            return lost
        if rule and not can_move(chain, at):
            return replace(lost, command=f"change that rule so that it spares {packet}")
        is_nat = chain.is_nat or chain.table == "nat"
        scopes = [own_scope(world, self._host, packet)] if is_nat else needed(world, self._host, packet)
        own_end = {"input": ("daddr",), "output": ("saddr",)}.get(self._hook, ())
        if rule and "comment " not in rule.text and (is_useless or any(covers(each, rule, own_end) for each in scopes)):
            lost = replace(lost, changes=(delete_rule(chain, at),))
        elif any(world.is_pod(each) and world.group(each) == (each,) for each in (packet.saddr, packet.daddr)):
            # An exception for one pod would only hide the fault.
            return replace(lost, command=f"accept the network of the pods in the chain {chain.name}")
        else:
            scopes = [each for each in scopes if not rule or may_meet(each, rule)]
            lost = replace(lost, changes=exempt(self._kernel, chain, at, scopes), stays=True)
        if is_deliberate(chain, *self._callers, rule.text if rule else ""):
            says = f"{lost.says}, and is marked as deliberate"
            return replace(lost, says=says, changes=(), command=as_typed(lost.changes))
        return lost


def all_hold(conditions: list[Match], kernel: Kernel, packet: Packet, first: Ends) -> bool | None:
    """Tell whether the packet meets the conditions, or return None. `first` is how its connection began."""
    fields = {
        **vars(packet),
        **{"family": "ip6" if version_of(packet.daddr) == 6 else "ip", "flags": _TCP_FLAGS[packet.turn]},
        **{"first_daddr": first[2], "first_dport": first[3]},
    }
    if not packet.length:
        del fields["length"]
    for name, address in (("stype", packet.saddr), ("dtype", packet.daddr)):
        if any(name in each.fields for each in conditions):
            fields[name] = "local" if is_local(kernel, address) else "unicast"
    for name, mark in (("way back", 0), ("marked way back", packet.mark)):
        if any(name in each.fields for each in conditions) and (way := way_back(kernel, packet, mark)):
            fields[name] = way
    return every(holds(each, fields) for each in conditions)


def _reversed(ends: Ends) -> Ends:
    return ends[2], ends[3], ends[0], ends[1]


def shown(chain: Chain, at: int) -> str:
    """Return a rule, or after the last rule the policy, in the words of its tool."""
    text = PAYLOAD.sub(r"\1 blanked", chain.rules[at].text) if at < len(chain.rules) else None
    if text is not None and not chain.rules[at].is_whole:
        text += " (with a port or mark that only nft shows)"
    if chain.tool == "nft":
        return f"nft chain {' '.join(chain.key[1:])}: {'policy drop' if text is None else text}"
    return f"{chain.tool} -t {chain.table} " + (f"-P {chain.name} DROP" if text is None else f"-A {chain.name} {text}")
