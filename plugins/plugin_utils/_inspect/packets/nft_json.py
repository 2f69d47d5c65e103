"""Parse the JSON of `nft list ruleset`."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator, Mapping
from functools import partial
from typing import Any

from .netfilter import Act, Chain, Match, Rule, match, reverse_path

__all__ = ["read_nftables"]

_Sets = Mapping[str, list[Any]]
_FIELDS = {
    **{"meta l4proto": "protocol", "meta nfproto": "family", "meta protocol": "family", "meta mark": "mark"},
    **{"meta iif": "iif", "meta iifname": "iif", "meta oif": "oif", "meta oifname": "oif"},
    **{"ct state": "state", "ct status": "state", "payload protocol": "protocol", "payload nexthdr": "protocol"},
    **{f"payload {name}": name for name in ("saddr", "daddr", "sport", "dport")},
}
# Expressions that spread connections over the entries of a map.
_BY_CHANCE = ("numgen", "jhash", "symhash")
_MARK = {"meta": {"key": "mark"}}
_LENGTHS = ({"meta": {"key": "length"}}, {"payload": {"protocol": "ip", "field": "length"}})
# A comparison with a length -> the range of lengths that meet it.
_BEYOND: dict[str, Callable[[int], str]] = {
    ">": lambda length: f"{length + 1}-65535",
    ">=": lambda length: f"{length}-65535",
    "<": lambda length: f"0-{length - 1}",
    "<=": lambda length: f"0-{length}",
}
_FLAGS = {"payload": {"protocol": "tcp", "field": "flags"}}


def read_nftables(dumped: str, listed: str) -> tuple[list[Chain], list[str]]:
    """Return the chains, also those of iptables, and clauses that say what cannot be evaluated."""
    try:
        objects = [next(iter(each.items())) for each in json.loads(dumped)["nftables"]] if dumped.strip() else []
    except ValueError:
        return [], ["nft has printed invalid JSON"]
    texts = _texts(listed)
    sets: dict[tuple[str, str], dict[str, list[Any]]] = {}
    rules: dict[tuple[str, str, str], list[Rule]] = {}
    for each in (each for kind, each in objects if kind in ("set", "map")):
        sets.setdefault((each["family"], each["table"]), {})[f"@{each['name']}"] = each.get("elem", [])
    for each in (each for kind, each in objects if kind == "rule"):
        table, handle = (each["family"], each["table"]), each["handle"]
        for statements in _unfolded(each["expr"], sets.get(table, {})):
            rule = Rule(texts.get((*table, handle), ""), partial(_steps, statements, sets.get(table, {})), handle)
            rules.setdefault((*table, each["chain"]), []).append(rule)
    dormant = {(t["family"], t["name"]) for kind, t in objects if kind == "table" and "dormant" in str(t.get("flags"))}
    chains, gaps = [], []
    for each in (each for kind, each in objects if kind == "chain"):
        key, hook = (each["family"], each["table"], each["name"]), each.get("hook", "")
        if key[:2] in dormant:
            continue
        if key[0] in ("ip", "ip6", "inet") and hook != "ingress":
            how = (hook, each.get("prio", 0), each.get("policy", "accept"), each.get("type") == "nat")
            chains.append(Chain("nft", *key, tuple(rules.get(key, ())), *how))
        elif hook and (key in rules or each.get("policy") == "drop"):
            gaps.append(f"the nftables chain {' '.join(key)} is not evaluated")
    return chains, gaps


def _texts(listed: str) -> dict[tuple[str, str, int], str]:
    """Map family, table and handle to the text of a rule."""
    tables = re.findall(r"(?ms)^table (\S+) (\S+) \{(.*?)^\}", listed)
    return {
        (family, table, int(handle)): text
        for family, table, body in tables
        for text, handle in re.findall(r"(?m)^\t\t(.*) # handle (\d+)$", body)
    }


def _unfolded(statements: list[Any], sets: _Sets) -> Iterator[list[Any]]:
    """Yield a rule's statements; for a map of verdicts or of DNAT's destinations, once for each entry."""
    last = statements[-1] if statements and isinstance(statements[-1], dict) else {}
    dnat = last.get("dnat") or {}
    choice = last.get("vmap") or (dnat["addr"].get("map") if isinstance(dnat.get("addr"), dict) else None)
    if not choice:
        yield statements
        return
    entries = _members(choice["data"], sets)
    for number, (key, value) in enumerate(entries, 1):
        is_certain = any(kind in choice["key"] for kind in _BY_CHANCE) and number == len(entries)
        condition = [] if is_certain else [{"match": {"op": "==", "left": choice["key"], "right": key}}]
        yield [*statements[:-1], *condition, _dnat_to(value, dnat) if dnat else value]


def _dnat_to(value: Any, dnat: dict[str, Any]) -> dict[str, Any]:
    """Return the statement for one entry of a map, which is an address, or an address with a port."""
    parts = value.get("concat", [value]) if isinstance(value, dict) else [value]
    return {"dnat": {**dnat, **dict(zip(("addr", "port"), parts, strict=False))}}


def _members(value: Any, sets: _Sets) -> list[Any]:
    if isinstance(value, str) and value.startswith("@"):
        return sets[value]
    inner = value.get("set", value) if isinstance(value, dict) else value
    return inner if isinstance(inner, list) else [inner]


def _steps(statements: list[Any], sets: _Sets) -> Iterator[Match | Act]:
    for statement in statements:
        (kind, value), *__ = dict(statement).items()
        if kind == "match":
            yield from _conditions(value["op"], value["left"], _members(value["right"], sets))
        elif kind in ("accept", "drop", "reject", "return", "notrack"):
            yield Act(kind)
        elif kind in ("jump", "goto"):
            yield Act(kind, value["target"])
        elif kind in ("dnat", "redirect", "snat", "masquerade"):
            to, port = (value or {}).get("addr", ""), (value or {}).get("port", 0)
            is_plain = isinstance(to, str) and isinstance(port, int)
            yield Act("dnat" if kind in ("dnat", "redirect") else "snat", to, port) if is_plain else Act("unknown")
        elif kind == "mangle" and value["key"] == _MARK:
            yield _marking(value["value"])
        elif (kind == "set" and "stmt" not in value) or (kind == "xt" and value and value["name"] == "comment"):
            continue  # such a set only remembers the packet, as for session affinity
        elif kind in ("limit", "quota", "meter") or (kind == "xt" and value and value["type"] == "match"):
            yield match(kind)
        elif kind not in ("counter", "log", "continue"):
            yield Act("unknown")


def _marking(value: Any) -> Act:
    if isinstance(value, int):
        return Act("mark", f"{value}/0xffffffff")
    operator, operands = next(iter(dict(value).items()))
    if operator in ("|", "^") and operands[0] == _MARK and isinstance(operands[1], int):
        return Act("mark", f"{operands[1]}/{operands[1] if operator == '|' else 0}")
    return Act("unknown")


def _conditions(operator: str, left: Any, members: list[Any]) -> Iterator[Match]:
    """Yield a comparison, after the condition that the packet has the header which is compared."""
    mask, fib = "", left.get("fib", {})
    if fib.get("result") == "oif" and "saddr" in fib["flags"] and members[0] in (True, False, "0"):
        is_missing = (members[0] is not True) == (operator == "==")
        yield reverse_path("iif" in fib["flags"], "mark" in fib["flags"], is_missing)
        return
    if "&" in left and left["&"][0] == _MARK:
        left, mask = _MARK, f"/{left['&'][1]}"
    parts = left.get("concat", [left])
    for header in (part["payload"].get("protocol") for part in parts if "payload" in part):
        if header in ("ip", "ip6", "tcp", "udp", "sctp", "icmp", "icmpv6"):
            yield match("family" if header.startswith("ip") else "protocol", header)
    if left in _LENGTHS and operator in _BEYOND:
        yield match("length", _BEYOND[operator](members[0]))
        return
    if operator not in ("==", "!=", "in"):
        yield match(operator)
        return
    if (left, operator, members) == (_FLAGS, "in", ["ack"]):
        yield match("flags", "16/16")
        return
    rows = tuple(tuple(word + mask for word in _row(each)) for each in members)
    yield Match(tuple(map(_field, parts)), rows, operator == "!=")


def _field(expression: Any) -> str:
    kind, value = next(iter(expression.items()))
    if expression in _LENGTHS:
        return "length"
    if kind == "fib" and value["result"] == "type" and value["flags"] in (["saddr"], ["daddr"]):
        return f"{value['flags'][0][0]}type"
    if kind not in ("meta", "ct", "payload") or value.get("protocol") == "ether":
        return "chance" if kind in _BY_CHANCE else "expression"
    return _FIELDS.get(f"{kind} {value.get('key') or value.get('field')}", "expression")


def _row(value: Any) -> list[str]:
    if not isinstance(value, dict):
        return [str(value)]
    if "elem" in value:
        return _row(value["elem"]["val"])
    if "concat" in value:
        return [word for each in value["concat"] for word in _row(each)]
    if "prefix" in value:
        return [f"{value['prefix']['addr']}/{value['prefix']['len']}"]
    return ["-".join(map(str, value.get("range", "?")))]
