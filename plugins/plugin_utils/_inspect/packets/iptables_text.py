"""Parse what iptables-save and `ipset save` print."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from functools import partial

from .netfilter import Act, Chain, Match, Rule, match, reverse_path

__all__ = ["read_iptables"]

_PRIORITIES = {"raw": -300, "mangle": -150, "nat": -100, "filter": 0, "security": 50}
_FIELDS = {
    **{"-s": "saddr", "-d": "daddr", "--src-range": "saddr", "--dst-range": "daddr", "-i": "iif", "-o": "oif"},
    **{"-p": "protocol", "--sport": "sport", "--sports": "sport", "--dport": "dport", "--dports": "dport"},
    **{"--ctstate": "state", "--state": "state", "--src-type": "stype", "--dst-type": "dtype"},
    **{"--ctorigdst": "first_daddr", "--ctorigdstport": "first_dport", "--length": "length"},
}
_NO_CONDITION = ("--comment", "--nfacct-name", "--mode", "--packet", "--set", "--name", "--mask", "--rsource")
_OF_RPFILTER = ("--loose", "--validmark", "--invert", "--accept-local")
_NO_EFFECT = ("LOG", "NFLOG", "TRACE", "AUDIT", "TCPMSS", "CHECKSUM", "CLASSIFY", "DSCP", "TOS", "CT", "CONNMARK")
_WORD = re.compile(r'"(?:\\.|[^"\\])*"|\S+')


def read_iptables(tool: str, saved: str, ipsets: str | None) -> Iterator[Chain]:
    """Yield the chains of all tables. `ipsets` is None if the sets were not listed."""
    family = "ip6" if tool.startswith("ip6") else "ip"
    for table, body in re.findall(r"(?ms)^\*(\w+)$(.*?)^COMMIT$", saved):
        policies = dict(re.findall(r"(?m)^:(\S+) (\S+)", body))
        rules: dict[str, list[Rule]] = {}
        for name, text in re.findall(r"(?m)^-A (\S+) ?(.*)", body):
            rules.setdefault(name, []).append(Rule(text.strip(), partial(_steps, text, policies, ipsets)))
        for name, policy in policies.items():
            hook, is_nat = "" if policy == "-" else name.lower(), table == "nat"
            priority = 100 if is_nat and hook in ("input", "postrouting") else _PRIORITIES.get(table, 0)
            yield Chain(tool, family, table, name, tuple(rules.get(name, ())), hook, priority, policy.lower(), is_nat)


def _options(text: str) -> list[tuple[str, list[str], bool]]:
    """Return each option of a rule with its arguments, and whether the option is negated."""
    found: list[tuple[str, list[str], bool]] = []
    before = ""
    for word in _WORD.findall(text):
        if word.startswith("-") and before != "--comment":
            found.append((word, [], before == "!"))
        elif word != "!":
            found[-1][1].append(word)
        before = word
    return found


def _steps(text: str, chains: Collection[str], ipsets: str | None) -> Iterator[Match | Act]:
    options, module = _options(text), ""
    for at, (option, words, is_negated) in enumerate(options):
        if option in ("-j", "-g"):
            if words[0] in chains:
                yield Act("jump" if option == "-j" else "goto", words[0])
            else:
                yield from _target(words[0], {name: "".join(value) for name, value, __ in options[at + 1 :]})
            return
        if option == "-m":
            module = words[0]
            yield from _of_module(module, [each[0] for each in options])
        elif option in _FIELDS:
            yield match(_FIELDS[option], *_values(_FIELDS[option], words[0]), is_negated=is_negated)
        elif (module, option) == ("mark", "--mark"):
            yield match("mark", words[0], is_negated=is_negated)
        elif option == "--tcp-flags":
            yield match("flags", f"{_flags(words[1])}/{_flags(words[0])}", is_negated=is_negated)
        elif option == "--match-set":
            yield _in_set(words[0], words[1].split(","), ipsets, is_negated)
        elif option not in (*_NO_CONDITION, *_OF_RPFILTER):
            yield match("chance" if module == "statistic" else option)


def _of_module(module: str, options: list[str]) -> Iterator[Match]:
    """Yield the condition of a module that tests something even without an option."""
    if module == "rpfilter":
        yield reverse_path("--loose" not in options, "--validmark" in options, "--invert" in options)
    elif module == "socket":
        yield match(module)


def _values(name: str, text: str) -> list[str]:
    if name in ("iif", "oif"):
        return [re.sub(r"\+$", "*", text)]
    return (text.replace(":", "-") if name.endswith(("port", "length")) else text).lower().split(",")


def _flags(names: str) -> int:
    return sum(1 << bit for bit, name in enumerate(("FIN", "SYN", "RST", "PSH", "ACK", "URG")) if name in names)


def _in_set(name: str, ends: list[str], ipsets: str | None, is_negated: bool) -> Match:
    """Return the condition of an ipset of addresses, networks and ports."""
    if ipsets is None:
        return Match((f"ipset {name}",), needs="ipset")
    made = re.search(rf"(?m)^create {re.escape(name)} (hash|bitmap):((?:ip|net|port|,)+) (?!.*netmask)", ipsets)
    entries = re.findall(rf"(?m)^add {re.escape(name)} (\S+)(.*)", ipsets)
    if not made or made[2].count(",") >= len(ends) or any("nomatch" in rest for __, rest in entries):
        return match(f"ipset {name}")
    fields: list[str] = []
    for kind, end in zip(made[2].split(","), ends, strict=False):
        fields += ["protocol"] if kind == "port" and made[1] == "hash" else []
        fields.append(end[0] + ("port" if kind == "port" else "addr"))
    rows = tuple(tuple(re.sub(r",(tcp|udp|sctp|icmp\w*):", r",\1,", entry).split(",")) for entry, __ in entries)
    return Match(tuple(fields), rows, is_negated)


def _target(name: str, options: dict[str, str]) -> Iterator[Act]:
    to = options.get("--to-destination") or options.get("--to-source", "")
    place = re.fullmatch(r"\[(.+)\]:(\d+)", to) or re.fullmatch(r"([\d.]+):(\d+)", to)
    if name in ("ACCEPT", "DROP", "REJECT", "RETURN"):
        yield Act(name.lower())
    elif name == "NOTRACK" or "--notrack" in options:
        yield Act("notrack")
    elif name in ("DNAT", "SNAT") and "-" not in to and not re.match(r":\d", to):
        yield Act(name.lower(), place[1], int(place[2])) if place else Act(name.lower(), to)
    elif name == "MASQUERADE":
        yield Act("snat")
    elif name == "REDIRECT":
        yield Act("dnat", "", int(options.get("--to-ports", "0").partition("-")[0]))
    elif name == "MARK":
        yield Act("mark", options["--set-xmark"])
    elif name not in _NO_EFFECT or "--restore-mark" in options:
        yield Act("unknown")
