"""Correct the word or brace of a Corefile at which CoreDNS exits, and keep all that the site has configured. Pure."""

from __future__ import annotations

import difflib
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import chain

from .corefile import block_end, replaced, words_of

__all__ = ["corrected"]

# The plugins of CoreDNS that a Corefile of a cluster is likely to have, their options, and values of those.
_VOCABULARY = """
    acl any autopath bind bufsize cache cancel debug dns64 dnssec errors etcd file forward header health hosts import
    k8s_external kubernetes loadbalance log loop metadata minimal pprof prometheus ready reload rewrite secondary
    template tls transfer view whoami
    allow answer block consolidate denial disable disabled drop endpoint_pod_names except expire fallthrough filter
    force_tcp health_check insecure labels lameduck match max_concurrent max_fails namespace_labels namespaces policy
    pods prefer_udp prefetch rcode sequential serve_stale servfail success tls_servername ttl verified
"""
# What earlier versions knew, and later ones reject: the successor, or "" if the setting has no effect any more.
_RETIRED = {"proxy": "forward", "federation": "", "upstream": "", "resyncperiod": ""}
# These plugins and options decide who may ask, what is visible, or whom CoreDNS trusts.
_PROTECTIONS = ("acl", "view", "bind", "tls", "tsig", "dnssec", "namespaces", "labels", "namespace_labels", "pods")
# The arguments of these only tune CoreDNS, so kubeadm's can take the place of wrong ones.
_TUNING = ("cache", "health", "lameduck", "loadbalance", "prometheus", "ready", "reload", "ttl")
_LOOPING = re.compile(r"(127\.[\d.]+|\[?::1\]?|\d+\.\d+\.0\.10)(:53)?")


def corrected(text: str, at: int, said: str, usual: str, applied: str = "") -> str:
    """Return the Corefile with the least change that can end the error at the line with that index, or "".

    applied: the text with these lines as `kubectl apply` set them. usual: kubeadm's Corefile.
    """
    words = words_of(text)
    if any(words[at][:1] == [name] for name in _RETIRED) and f"'{words[at][0]}'" in said:
        heir = _RETIRED[words[at][0]]
        return _with_word(text, at, words[at][0], heir) if heir else replaced(text, at, block_end(text, at))
    named = set(re.findall(r"""["']([^"'\s]+)["']""", said))
    named |= set(re.findall(r": ([^\s,]+)", said)) - set(_VOCABULARY.split())
    is_loop = "plugin/loop" in said
    bad = [word for word in words[at] if word not in "{}" and (_LOOPING.fullmatch(word) if is_loop else word in named)]
    if not _is_balanced(text):
        ways = chain((applied,), _with_braces(text), (usual,))
        return next((new for new in ways if _is_balanced(new) and _keeps(text, new, _glued(text))), "")
    ways = chain((applied,), _respelt(text, at, bad, usual), _without(text, at, bad, usual))
    return next((new for new in ways if new != text and _is_balanced(new) and _keeps(text, new, bad)), "")


def _keeps(old: str, new: str, bad: Sequence[str]) -> bool:
    """Tell whether a correction keeps each zone, name, address and protection, except for the bad words.

    A bad word of a protection may only be replaced: without its network, the rule of an acl applies to everybody.
    """
    before, after = _protecting(old), _protecting(new)
    if not new or before.total() > after.total() or set(before - after) - set(bad):
        return False
    lost = Counter(chain(*words_of(old))) - Counter(chain(*words_of(new)))
    return _names(old).isdisjoint(set(lost) - {*bad, "", "{", "}"})


def _names(text: str) -> set[str]:
    """Return the words that can be a zone, a host, an address or a file. Each word of a record counts."""
    lines = words_of(text)
    records = (word for line in lines if re.fullmatch(r"[\da-f]*[.:][\da-f.:]+", line[0]) for word in line)
    zones = (word for at, line in enumerate(lines) if _depth(lines[:at]) == 0 for word in line)
    return {*records, *zones, *(word for word in chain(*lines) if re.search(r"\w[.:]+\w|/", word))}


def _protecting(text: str) -> Counter[str]:
    """Count the words of the protections. A block ends where the indentation says, as its brace may be the mistake."""
    lines, found, margin = text.split("\n"), Counter[str](), None
    for line, words in zip(lines, words_of(text), strict=True):
        if words[0] and margin is not None and _indent(line) <= margin:
            margin = None
        if margin is None and words[0] in _PROTECTIONS:
            margin = _indent(line)
        found.update(word for word in words if margin is not None and word not in "{}")
    return found


def _respelt(text: str, at: int, bad: Sequence[str], usual: str) -> Iterator[str]:
    """Yield the text with a bad word spelt as a known one, or without the comma that was typed after it."""
    known, lines = {*_VOCABULARY.split(), *usual.split()}, words_of(text)
    block = _opener(lines, at)
    free = sorted(known - {line[0] for each, line in enumerate(lines) if _opener(lines, each) == block})
    for word in bad or (each for each in lines[at] if each.isidentifier()):
        if word.rstrip(",;") not in ("", word):
            yield _with_word(text, at, word, word.rstrip(",;"))
        elif word not in known:
            yield from (_with_word(text, at, word, each) for each in difflib.get_close_matches(word, free, 1, 0.75))


def _without(text: str, at: int, bad: Sequence[str], usual: str) -> Iterator[str]:
    """Yield the text without the bad word, or with kubeadm's value in its place."""
    lines = words_of(text)
    key, *given = (word for word in lines[at] if word != "{" or len(lines[at]) == 1)
    default = next((each[1:] for each in words_of(usual) if each[0] == key), [])
    if key == "forward" and bad:
        if set(given[1:]) - set(bad):
            yield _with_words(text, at, [word for word in lines[at] if word not in bad])
        # A mistyped address was meant to be a server of the site, and nothing can take its place.
        elif _is_for_all_names(lines, at) and all(word[0] == "/" or _LOOPING.fullmatch(word) for word in bad):
            yield _with_words(text, at, [key, *default, *lines[at][len(given) + 1 :]])
    elif key in _TUNING and given:
        value = [word for word in default if word != "{"][:1]
        yield _with_words(text, at, [key, *value, *lines[at][2:]])
    elif key in bad and "{" not in lines[at] and all(word[0].isdigit() for word in given):
        yield replaced(text, at, at + 1)


def _is_for_all_names(lines: list[list[str]], at: int) -> bool:
    """Tell whether the line `forward` gets all names that are not the cluster's, and not those of one zone."""
    return lines[at][1] == "." and lines[_opener(lines, at)][0].partition(":")[0] == "."


def _opener(lines: list[list[str]], at: int) -> int:
    """Return the index of the line that opens the block around a line; -1 outside of all blocks."""
    return next((first for first in reversed(range(at)) if _depth(lines[first:at]) > 0), -1)


def _with_word(text: str, at: int, old: str, new: str) -> str:
    return _with_words(text, at, [new if word == old else word for word in words_of(text)[at]])


def _with_words(text: str, at: int, words: Sequence[str]) -> str:
    """Return the text with other words in one line, which keeps its indentation and its comment."""
    line = text.split("\n")[at]
    comment = line[len(line.partition("#")[0].rstrip()) :]
    return replaced(text, at, at + 1, line[: _indent(line)] + " ".join(words) + comment)


def _indent(line: str) -> int:
    return len(line) - len(line.lstrip())


def _depth(lines: Sequence[list[str]]) -> int:
    return sum(line.count("{") - line.count("}") for line in lines)


def _is_balanced(text: str) -> bool:
    lines = words_of(text)
    return _depth(lines) == 0 and all(_depth(lines[:at]) >= 0 for at in range(len(lines)))


def _glued(text: str) -> list[str]:
    """Return the words that end with a brace, which CoreDNS then takes for a letter."""
    return [line[-1] for line in words_of(text) if re.fullmatch(r"[^{]+\{", line[-1])]


def _with_braces(text: str) -> Iterator[str]:
    """Yield the text with one brace more or less, at the first place where braces and indentation disagree."""
    lines, words = text.split("\n"), words_of(text)
    used = [at for at, each in enumerate(words) if each[0]]
    margins: list[int] = []  # the indentation of each open block
    for before, at in zip([-1, *used], [*used, len(lines)], strict=True):
        indent, closes = (_indent(lines[at]), words[at] == ["}"]) if at < len(lines) else (-1, False)
        if margins and indent < margins[-1] + (not closes):
            yield replaced(text, before + 1, before + 1, " " * margins[-1] + "}")
            return
        if closes and (not margins or indent > margins[-1]):
            opener = next((each for each in reversed(used) if each < at and _indent(lines[each]) <= indent), before)
            if opener in (before, -1) or words[opener] == ["}"]:
                yield replaced(text, at, at + 1)
            else:
                yield _with_words(text, opener, [*" ".join(words[opener]).removesuffix("{").split(), "{"])
            return
        if closes:
            margins.pop()
        elif at < len(lines) and words[at][-1] == "{":
            margins.append(indent)
