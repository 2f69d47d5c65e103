"""Bind a consent to what its question has shown: NAME@HOST:DIGEST.DIGEST. Pure.

Each digest stands for one thing that a kind of repair would do on that host: a hunk of a diff, a pod, or a name in the
reason. A later question is covered if it has no other digest, so a repair that is partly done needs no new consent.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Collection, Iterable, Iterator, Sequence

from ..model import Cluster
from .consents import OF_THE_HOST, is_of_the_cluster, names_in

__all__ = ["Bound", "allows_unshown", "bind", "bind_more", "for_host", "is_bound", "is_covered", "name_of", "parsed"]

# NAME@HOST -> all digests that were allowed for it.
Bound = dict[str, frozenset[str]]

_FORM = re.compile(r"(\S+)@([\w.-]+):([0-9a-f]{10}(?:\.[0-9a-f]{10})*)")
# What changes by itself in a line of a diff: the counters and the handle of a rule, the life of a route, a size.
_MOVING = re.compile(
    r"(?<=counter )packets \d+ bytes \d+|# handle \d+|\bexpires \d\w*|\[\d+:\d+\]| -c \d+ \d+|\b[\d.]+ [KMGT]iB\b"
)
_CLOCK = r"\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)?"
_TIME = re.compile(rf"(?<![\w./:-])(?:\d{{4}}-\d\d-\d\d(?:[T ]{_CLOCK})?|{_CLOCK})(?![\w/:-])")
# A number that stands alone, with its unit or what it counts. Group 1 is a number that names something.
_NUMBER = re.compile(
    r"((?:ports?|line|member) \d+(?:, \d+)*)"
    r"|(?<![\w./:=-])\d+(?:[.,]\d+)?(?:[smhd%]|[KMGT]i?B)?(?![\w/:-]|\.\w)(?: \w+)?"
)
# A path, an address, or a name with a dot.
_NAME = re.compile(r"[\w-]*[./][\w./:-]*\w")


def is_bound(consent: str) -> bool:
    """Tell whether one consent has the bound form."""
    return bool(_FORM.fullmatch(consent)) and not is_of_the_cluster(consent)


def name_of(consent: str) -> str:
    """Return one consent without its binding."""
    return consent.rpartition("@")[0] if is_bound(consent) else consent


def bind(consent: str, kind: str, host: str, reason: str = "", diff: Sequence[str] = ()) -> str:
    """Return the consents of a question in their bound form. A decision about the whole cluster keeps its name."""
    names = names_in(consent)
    # Such a decision changes the facts that the reason tells, before the other consents have their turn.
    told = [] if any(map(is_of_the_cluster, names)) else list(_told(reason))

    def bound(name: str) -> str:
        shown = [""] if name in OF_THE_HOST else list(_hunks(diff)) or told or [""]
        return f"{_key(name, host)}:{_digests(kind, host, shown)}"

    return " ".join(name if is_of_the_cluster(name) else bound(name) for name in names)


def bind_more(consent: str, kind: str, host: str, shown: Collection[str]) -> str:
    """Return the bound consents with further things that their question shows."""
    more = f".{_digests(kind, host, shown)}" if shown else ""
    return " ".join(each + more * is_bound(each) for each in names_in(consent))


def for_host(given: Bound, host: str) -> frozenset[str]:
    """Return the names of the consents that are bound to anything on this host."""
    return frozenset(name for key in given if key == _key(name := key.rpartition("@")[0], host))


def is_covered(consent: str, given: Bound) -> bool:
    """Tell whether all that one bound consent stands for was allowed."""
    return is_bound(consent) and all(
        digests <= given.get(key, frozenset()) for key, digests in parsed([consent]).items()
    )


def allows_unshown(cluster: Cluster, name: str, kind: str, host: str) -> bool:
    """Tell whether a step may do what only its node can show. A yes to a repair that it waits for is not enough."""
    is_plain = name not in for_host(cluster.bound, host)
    return name in cluster.allow and (is_plain or is_covered(bind(name, kind, host), cluster.bound))


def parsed(consents: Collection[str]) -> Bound:
    """Collect the bound ones among the consents, unless their plain name is there, too."""
    found: Bound = {}
    for key, __, digests in (each.rpartition(":") for each in consents if name_of(each) not in consents):
        found[key] = found.get(key, frozenset()) | frozenset(digests.split("."))
    return found


def _key(name: str, host: str) -> str:
    """Return NAME@HOST without characters that separate consents. The digests have the exact host."""
    return f"{name}@{re.sub(r'[^A-Za-z0-9_.-]', '_', host)}"


def _digests(kind: str, host: str, shown: Iterable[str]) -> str:
    texts = (f"{kind}\n{host}\n{each}".encode(errors="replace") for each in shown)
    return ".".join(dict.fromkeys(hashlib.sha256(each).hexdigest()[:10] for each in texts))


def _hunks(diff: Sequence[str]) -> Iterator[str]:
    """Yield each line of a diff that is not marked with - or +, together with the marked lines below it."""
    hunks: list[list[str]] = []
    for line in (_MOVING.sub("", each) for each in diff):
        if not line.startswith(("-", "+")):
            hunks.append([_steady(line)])
        elif hunks:
            hunks[-1].append(line)
        else:
            yield line
    yield from map("\n".join, hunks)


def _told(reason: str) -> Iterator[str]:
    """Yield the names in each clause of a reason, and its other words."""
    for clause in filter(None, _steady(reason).split("; ")):
        yield from _NAME.findall(clause)
        yield " ".join(word for word in re.findall(r"[\w-]+", _NAME.sub("", clause)) if word != "and")


def _steady(text: str) -> str:
    """Return the text without times, counters and sizes."""
    return _NUMBER.sub(r"\1", _TIME.sub("", text))
