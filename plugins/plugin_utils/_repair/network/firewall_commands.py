"""Write the commands with which firewalld, ufw, nft or iptables accepts what the cluster needs."""

from __future__ import annotations

import re
import zlib
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass

from ..._diagnose.packets.managers import Gate
from ..._diagnose.packets.needs import Need
from ..._inspect.packets.ip_text import is_within
from ..._inspect.packets.packets import Kernel

__all__ = ["Commands", "commands_for", "first_commands", "iptables_tests"]

_POLICY = "kuberevive"
_COMMENT = "Kubernetes, by Kuberevive"
_PERMANENT = ("firewall-cmd", "--permanent")
_LAST = "32767"  # the priority that comes after all others
_MULTIPORT = 7  # ufw takes 15 ports in one rule, and a range counts as two

_Command = tuple[str, ...]


@dataclass(frozen=True)
class Commands:
    """The commands for one gate, and what the operator must know about them."""

    lines: tuple[_Command, ...] = ()
    notes: tuple[str, ...] = ()


def commands_for(kernel: Kernel, gate: Gate, needs: Collection[Need]) -> Commands:
    """Return the commands that accept the needs at the gate, now and after a reboot."""
    if gate.manager == "nftables":
        note = "if the file of nftables.service makes that chain, it gets an include of these rules, for the next boot"
        return Commands(tuple(_nft("insert" if gate.goes_first else "add", gate.chain[1:], needs)), (note,))
    if gate.manager == "ufw":
        return _ufw(needs)
    if gate.chain[3].endswith("INPUT"):
        return Commands(_zone(gate.place, needs))
    if gate.chain[0] != "nft":
        return Commands(tuple((*tool, *_direct(each)) for tool in (_PERMANENT[:1], _PERMANENT) for each in needs))
    if not gate.place:
        return Commands(
            notes=("firewalld before 0.9 cannot allow single forwarded packets: those of pods stay closed",)
        )
    return _policy(kernel, gate, needs)


def first_commands(needs: Collection[Need]) -> tuple[_Command, ...]:
    """Return the commands of each tool that accept these ports of the node before all rules.

    The node's rules may be unread. So firewall_places.sh chooses the tool, and the zone, table or chain for @PLACE.
    """
    return (
        *_zone("@PLACE", needs),
        *(("ufw", "insert", "1", *words[1:]) for words in _ufw(needs).lines),
        *_iptables("@PLACE", needs),
        *_nft("insert", ("@PLACE",), needs),
    )


def iptables_tests(need: Need) -> list[str]:
    """Return the options of iptables that match the need's addresses, protocol and port."""
    options = {"-s": need.source, "-d": need.destination, "-p": need.protocol, "--dport": need.port.replace("-", ":")}
    return [word for option in options.items() if option[1] for word in option]


def _iptables(table: str, needs: Iterable[Need]) -> Iterator[_Command]:
    """Yield a rule for each source and protocol, in the words of iptables-save: the saved rules get it, too."""
    for need, ports in _joined(needs, "port").items():
        tests = iptables_tests(need._replace(source=f"{need.source}/32", port=""))
        listed = ",".join(sorted(ports, key=int))
        yield "iptables", "-t", table, "-I", "INPUT", *tests, "-m", "multiport", "--dports", listed, "-j", "ACCEPT"


def _zone(zone: str, needs: Iterable[Need]) -> tuple[_Command, ...]:
    rules = (f"--zone={zone}", *map(_rich_rule, needs))
    return ("firewall-cmd", *rules), (*_PERMANENT, *rules)


def _policy(kernel: Kernel, gate: Gate, needs: Collection[Need]) -> Commands:
    """Accept forwarded packets by a policy, because zones only filter for the node itself.

    Only a reload starts a new policy. Before firewalld 2, that also empties iptables, and nobody writes the rules for
    the host ports and the masquerading of running pods again. From 2.2 on, no other program may change its table.
    """
    own, rules = f"--policy={_POLICY}", tuple(map(_rich_rule, needs))
    # In firewalld 0.9, a zone that drops everything comes before the policies with a positive priority.
    priority = "-1" if gate.place.endswith("_pre") else _LAST
    settings = (f"--set-priority={priority}", "--add-ingress-zone=ANY", "--add-egress-zone=ANY")
    lasting = ((*_PERMANENT, f"--new-policy={_POLICY}"), *((*_PERMANENT, own, each) for each in settings))
    lasting += ((*_PERMANENT, own, *rules),)
    sources = list(_sources(kernel, needs))
    lasting += tuple((*_PERMANENT, *each) for each in sources)
    notes = ("if the default zone has forwarding, its other machines then reach the pods, too",) if sources else ()
    if any(each.name == f"filter_FWD_policy_{_POLICY}" for each in kernel.chains):
        return Commands((*lasting, *(("firewall-cmd", *each) for each in (*sources, (own, *rules)))), notes)
    if gate.place.endswith("POLICIES"):
        return Commands((*lasting, ("firewall-cmd", "--reload")), notes)
    note = "the rules of nft stand in for the policy until firewalld is reloaded, which would empty iptables now"
    return Commands((*lasting, *_nft("add", (*gate.chain[1:3], gate.place), needs)), (note,))


def _sources(kernel: Kernel, needs: Collection[Need]) -> Iterator[_Command]:
    """Yield the options that name the networks of the pods in the default zone, to which they belong already.

    firewalld 2 applies no policy between two interfaces that no zone names, such as those of pods and tunnels.
    """
    texts = [rule.text for each in kernel.chains if each.name == "filter_FORWARD_POLICIES" for rule in each.rules]
    zones = [found[1] for text in texts if (found := re.fullmatch(r"jump filter_FWD_(?!policy_)(\S+)", text))]
    named = re.findall(r"saddr (\S+)", " ".join(texts))
    for network in dict.fromkeys(each.destination for each in needs if each.destination and not each.protocol):
        if zones and not is_within(network, *named):
            yield f"--zone={zones[-1]}", f"--add-source={network}"


def _rich_rule(need: Need) -> str:
    words = [f"--add-rich-rule=rule family=ipv{need.version}"]
    words += [f"{end} address={at}" for end, at in (("source", need.source), ("destination", need.destination)) if at]
    if need.protocol:
        words.append(
            f"port port={need.port} protocol={need.protocol}" if need.port else f"protocol value={need.protocol}"
        )
    return " ".join((*words, "accept"))


def _direct(need: Need) -> _Command:
    """Return the options for firewalld with iptables as its back end, where a policy would need a reload."""
    return (
        "--direct",
        "--add-rule",
        f"ipv{need.version}",
        "filter",
        "FORWARD",
        _LAST,
        *iptables_tests(need),
        "-j",
        "ACCEPT",
    )


def _ufw(needs: Collection[Need]) -> Commands:
    """Add rules after all others. One rule has several ports, because each call of ufw takes long."""
    lines = []
    for need, ports in _joined((each for each in needs if each.port or not each.protocol), "port").items():
        verb = {"input": ("allow",), "forward": ("route", "allow"), "output": ("allow", "out")}[need.hook]
        anywhere = "0.0.0.0/0" if need.version == 4 else "::/0"
        ends = ("from", need.source or anywhere, "to", need.destination or anywhere)
        for first in range(0, len(ports), _MULTIPORT):
            some = ",".join(ports[first : first + _MULTIPORT]).replace("-", ":")
            rule = ("proto", need.protocol, *ends, "port", some) if some else ends
            lines.append(("ufw", *verb, *rule, "comment", _COMMENT))
    others = sorted({each.protocol for each in needs if each.protocol and not each.port})
    notes = (f"ufw has no rule for the IP protocol {each}: accept it in /etc/ufw/before.rules" for each in others)
    return Commands(tuple(lines), tuple(notes))


def _nft(verb: str, chain: tuple[str, ...], needs: Iterable[Need]) -> Iterator[_Command]:
    by_destination = _joined(needs, "destination")
    grouped = (need._replace(destination=", ".join(places)) for need, places in by_destination.items())
    for need, sources in _joined(grouped, "source").items():
        ip = "ip" if need.version == 4 else "ip6"
        tests = {f"{ip} saddr": ", ".join(sources), f"{ip} daddr": need.destination}
        tests |= {f"{need.protocol} dport": need.port} if need.port else {"meta l4proto": need.protocol}
        tests["ct state"] = "established, related" if need.is_reply else ""
        text = " ".join(f"{name} {{ {values} }}" for name, values in tests.items() if values)
        comment = f"{_COMMENT} {zlib.crc32(f'{verb} {need.version} {text}'.encode())}"
        yield "nft", verb, "rule", *chain, f'{text} accept comment "{comment}"'


def _joined(needs: Iterable[Need], name: str) -> dict[Need, list[str]]:
    """Group the needs that only differ in one field. "*" stands for it in the key, unless it has any value."""
    found: dict[Need, list[str]] = {}
    for need in needs:
        value: str = getattr(need, name)
        found.setdefault(Need(**{**need._asdict(), name: "*" if value else ""}), []).append(value)
    return found
