"""The changes of iptables and nftables, each with its undo and its effect on the dump.

An ACCEPT before a rule would also skip all later rules, those of the calling chains included. So a rule is moved into a
chain of its own, from which the excepted packets return: they skip that one rule, and meet every other as before.

Numbers and handles of rules change. So packet_path.sh finds a rule by its text, at the time of the change or the undo.
"""

from __future__ import annotations

import re
import shlex
import zlib
from collections.abc import Callable, Iterable
from dataclasses import replace

from ..._inspect.packets.ip_text import version_of
from ..._inspect.packets.netfilter import Act, Chain, Rule
from ..._inspect.packets.packets import Kernel
from .scopes import Scope, conditions
from .trip import Change

__all__ = ["PAYLOAD", "can_move", "delete_rule", "exempt", "is_ours"]

# What a rule looks for in the payload may be a password, as in port knocking.
PAYLOAD = re.compile(r'(--(?:hex-)?string|--\w*secret) +(?:"(?:\\.|[^"\\])*"|\S+)')
_OURS = "KUBEREVIVE-"
_OPTIONS = {"saddr": "-s", "daddr": "-d", "protocol": "-p", "sport": "--sport", "dport": "--dport"}


def is_ours(chain: Chain) -> bool:
    """Tell whether a repair has made the chain for one rule."""
    return chain.name.startswith(_OURS)


def can_move(chain: Chain, at: int) -> bool:
    """Tell whether the rule can be found by its text, and would do the same in another chain.

    A map is several rules in one, and an exception would skip them all.
    """
    rule = chain.rules[at]
    leaves = any(isinstance(each, Act) and each.kind in ("return", "goto") for each in rule.steps)
    is_first = all(each.text != rule.text for each in chain.rules[:at])
    is_plain = rule.text.isprintable() and rule.is_whole and not re.search(" v?map ", rule.text)
    return bool(rule.text) and is_plain and is_first and not leaves


def delete_rule(chain: Chain, at: int) -> Change:
    """Delete a rule. Its undo puts the rule next to one of its neighbours."""
    rule = chain.rules[at]
    undo = ("insert-rule", *_place(chain), _anchor(chain, at - 1), _anchor(chain, at + 1), *_words(chain, rule.text))
    change = Change(_command(chain, "-D", chain.name, rule.text), undo, _spliced(chain, at, at + 1), _line(chain, rule))
    if chain.tool != "nft":
        return change
    typed = shlex.join(("nft", "delete", "rule", *chain.key[1:], "handle", str(rule.handle)))
    return replace(change, do=("delete-rule", *_place(chain), rule.text), typed=typed)


def exempt(kernel: Kernel, chain: Chain, at: int, scopes: Iterable[Scope]) -> tuple[Change, ...]:
    """Let the packets of the scopes skip one rule, or after the last rule the chain's policy."""
    if at == len(chain.rules):
        return tuple(_exception(chain, each, "accept") for each in scopes)
    if is_ours(chain) and len(chain.rules) == at + 1:
        return tuple(_exception(chain, each, "return") for each in scopes)
    taken = {each.name for each in kernel.chains}
    names = (
        f"{_OURS}{zlib.crc32(f'{chain.key}{chain.rules[at].text}'.encode(), n):08x}" for n in range(len(taken) + 1)
    )
    own = Chain(*chain.key[:3], next(each for each in names if each not in taken), (chain.rules[at],))
    return (_move(chain, at, own), *(_exception(own, each, "return") for each in scopes))


def _move(chain: Chain, at: int, own: Chain) -> Change:
    """Move a rule into a new chain, and put a jump to that chain in its place."""
    rule, is_nft = chain.rules[at], chain.tool == "nft"
    jump = Rule(f"{'jump' if is_nft else '-j'} {own.name}", lambda: (Act("jump", own.name),))

    def after(kernel: Kernel) -> Kernel:
        return replace(kernel, chains=(*_spliced(chain, at, at + 1, jump)(kernel).chains, own))

    typed = (
        _command(chain, "-N", own.name),
        _command(chain, "-A", own.name, rule.text),
        _command(chain, "-R", chain.name, f"{f'handle {rule.handle}' if is_nft else at + 1} {jump.text}"),
    )
    args = (*_place(chain), own.name, rule.text, *_words(chain, rule.text))
    return Change(
        *(("move-rule", *args), ("move-back", *args), after, _line(chain, rule)),
        now=(_line(chain, jump), _line(own, rule)),
        typed=" && ".join(map(shlex.join, typed)),
    )


def _exception(chain: Chain, scope: Scope, verdict: str) -> Change:
    """Add a rule for the scope: one that returns at the top of the chain, or one that accepts at its end."""
    undo: tuple[str, ...]
    if chain.tool == "nft":
        ip = "ip6" if version_of(scope["saddr"][0]) == 6 else "ip"
        heads = {"saddr": f"{ip} saddr", "daddr": f"{ip} daddr", "state": "ct state", "protocol": "meta l4proto"}
        heads |= {name: f"{scope['protocol'][0]} {name}" for name in scope if name.endswith("port")}
        words = [f"{heads[name]} {{ {', '.join(values)} }}" for name, values in scope.items() if name != "flags"]
        text = " ".join(words) + (" tcp flags ack" if "flags" in scope else "")
        comment = f"kuberevive-{zlib.crc32(text.encode()):08x}"
        text, undo = f'{text} {verdict} comment "{comment}"', ("nft-delete", *chain.key[1:], comment)
    else:
        heads = {**_OPTIONS, "state": "-m conntrack --ctstate"}
        words = [f"{heads[name]} {','.join(values)}" for name, values in scope.items() if name != "flags"]
        text = " ".join(words) + (" --tcp-flags ACK ACK" if "flags" in scope else "")
        text += f" -m comment --comment kuberevive -j {verdict.upper()}"
        undo = _command(chain, "-D", chain.name, text)
    rule = Rule(text, lambda: (*conditions(scope), Act(verdict)))
    verb, at = ("-I", 0) if verdict == "return" else ("-A", len(chain.rules))
    return Change(
        _command(chain, verb, chain.name, text), undo, _spliced(chain, at, at, rule), now=(_line(chain, rule),)
    )


def _spliced(chain: Chain, first: int, end: int, *rules: Rule) -> Callable[[Kernel], Kernel]:
    def changed(each: Chain) -> Chain:
        return replace(each, rules=(*each.rules[:first], *rules, *each.rules[end:])) if each.key == chain.key else each

    return lambda kernel: replace(kernel, chains=tuple(map(changed, kernel.chains)))


def _command(chain: Chain, verb: str, name: str, text: str = "") -> tuple[str, ...]:
    """Return a command for a chain in the same table. The verb is that of iptables."""
    if chain.tool != "nft":
        return (chain.tool, "-w", "-t", chain.table, verb, name, *_words(chain, text))
    verbs = {"-N": "add chain", "-A": "add rule", "-I": "insert rule", "-R": "replace rule", "-D": "delete rule"}
    return ("nft", *verbs[verb].split(), chain.family, chain.table, name, *([text] if text else []))


def _words(chain: Chain, text: str) -> list[str]:
    # iptables-save escapes an apostrophe inside double quotes.
    return [text] if chain.tool == "nft" else shlex.split(text.replace("\\'", "'"))


def _place(chain: Chain) -> tuple[str, str, str]:
    """Return TOOL TABLE CHAIN for packet_path.sh."""
    return chain.tool, f"{chain.family} {chain.table}" if chain.tool == "nft" else chain.table, chain.name


def _anchor(chain: Chain, at: int) -> str:
    """Return "N:TEXT" for the Nth rule that begins with TEXT, or "" if there is no rule at that index."""
    if not 0 <= at < len(chain.rules):
        return ""
    start = re.split(rf"{PAYLOAD.pattern}|[\x00-\x1f]", f"{chain.rules[at].text} #")[0]
    # The entries of a verdict map share a handle.
    alike = {each.handle or -n for n, each in enumerate(chain.rules[: at + 1]) if f"{each.text} #".startswith(start)}
    return f"{len(alike)}:{start}"


def _line(chain: Chain, rule: Rule) -> str:
    """Return a rule for a diff, without a number or handle: the same fault must give the same diff."""
    return f"{chain.tool} {_place(chain)[1]} {chain.name}: {rule.text}"
