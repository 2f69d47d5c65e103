"""Bind a consent to what its question has shown: NAME@HOST:DIGEST.DIGEST. Pure.

Each digest stands for one thing that a kind of repair would do on that host: an item of Refuse.covers, or a pod.
A later question is covered if it has no other digest, so a repair that is partly done needs no new consent.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Collection, Iterable

from ..model import Cluster, Refusal
from .consents import OF_THE_HOST, ONLY_BOUND, is_of_the_cluster, names_in

__all__ = [
    "Bound",
    "allows_unshown",
    "bind",
    "bind_more",
    "for_host",
    "hunks_of",
    "is_bound",
    "is_covered",
    "is_named",
    "name_of",
    "parsed",
    "to_give",
    "written",
]

# NAME@HOST -> all digests that were allowed for it.
Bound = dict[str, frozenset[str]]

_FORM = re.compile(r"(\S+)@([\w.-]+):([0-9a-f]{10}(?:\.[0-9a-f]{10})*)")


def is_bound(consent: str) -> bool:
    """Tell whether one consent has the bound form."""
    return bool(_FORM.fullmatch(consent)) and not is_of_the_cluster(consent)


def name_of(consent: str) -> str:
    """Return one consent without its binding."""
    return consent.rpartition("@")[0] if is_bound(consent) else consent


def bind(consent: str, kind: str, host: str, covers: Collection[str] = ()) -> str:
    """Return the consents of a question in their bound form. A decision about the whole cluster keeps its name."""

    def bound(name: str) -> str:
        shown = [""] if name in OF_THE_HOST else covers or [""]
        return f"{_key(name, host)}:{_digests(kind, host, shown)}"

    return " ".join(name if is_of_the_cluster(name) else bound(name) for name in names_in(consent))


def hunks_of(diff: Iterable[str]) -> tuple[str, ...]:
    """Return each line of a diff that is not marked with - or +, together with the marked lines below it."""
    loose: list[str] = []
    hunks: list[list[str]] = []
    for line in diff:
        if not line.startswith(("-", "+")):
            hunks.append([line])
        else:
            (hunks[-1] if hunks else loose).append(line)
    return (*loose, *map("\n".join, hunks))


def bind_more(consent: str, kind: str, host: str, shown: Collection[str]) -> str:
    """Return the bound consents with further things that their question shows."""
    more = f".{_digests(kind, host, shown)}" if shown else ""
    return " ".join(name + more if is_bound(name) else name for name in names_in(consent))


def for_host(given: Bound, host: str) -> frozenset[str]:
    """Return the names of the consents that are bound to anything on this host."""
    return frozenset(name for key in given if key == _key(name := key.rpartition("@")[0], host))


def is_covered(consent: str, given: Bound) -> bool:
    """Tell whether all that one bound consent stands for was allowed."""
    return is_bound(consent) and all(
        digests <= given.get(key, frozenset()) for key, digests in parsed([consent]).items()
    )


def is_named(consent: str, given: Collection[str]) -> bool:
    """Tell whether the plain name of one consent is among those given, and is enough."""
    return name_of(consent) in given and consent.partition("=")[0] not in ONLY_BOUND


def to_give(refusal: Refusal) -> str:
    """Return the consents that answer the refusal: their names, and the bound form where a name is not enough."""
    bound = {name_of(form): form for form in names_in(refusal.bound_consent)}
    return " ".join(name if is_named(name, (name,)) else bound.get(name, name) for name in names_in(refusal.consent))


def allows_unshown(cluster: Cluster, name: str, kind: str, host: str) -> bool:
    """Tell whether a step may do what only its node can show. A yes to a repair that it waits for is not enough."""
    is_plain = name not in for_host(cluster.bound, host)
    return name in cluster.allow and (is_plain or is_covered(bind(name, kind, host), cluster.bound))


def parsed(consents: Collection[str]) -> Bound:
    """Collect the bound ones among the consents, unless their plain name is there, too."""
    found: Bound = {}
    for key, __, digests in (
        each.rpartition(":") for each in consents if is_bound(each) and not is_named(each, consents)
    ):
        found[key] = found.get(key, frozenset()) | frozenset(digests.split("."))
    return found


def written(given: Bound) -> list[str]:
    """Return the consents that `parsed` would collect like this."""
    return [f"{key}:{'.'.join(sorted(digests))}" for key, digests in given.items()]


def _key(name: str, host: str) -> str:
    """Return NAME@HOST without characters that separate consents. The digests have the exact host."""
    return f"{name}@{re.sub(r'[^A-Za-z0-9_.-]', '_', host)}"


def _digests(kind: str, host: str, shown: Iterable[str]) -> str:
    texts = (f"{kind}\n{host}\n{each}".encode(errors="replace") for each in shown)
    return ".".join(dict.fromkeys(hashlib.sha256(each).hexdigest()[:10] for each in texts))
