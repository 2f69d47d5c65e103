"""One reader for each kind of value that people type: list, truth value, number, duration, date, size, choice, role.

Variables, site checks and the jobs file share them. Each raises ValueError with what the value must be.
"""

from __future__ import annotations

import difflib
import re
from collections.abc import Collection, Mapping
from contextlib import suppress
from datetime import date
from decimal import Decimal

__all__ = [
    "DAYS",
    "MEBIBYTES",
    "ROLE_WORDS",
    "SECONDS",
    "WEEKS",
    "amount",
    "calendar_day",
    "choice",
    "listed",
    "nearest",
    "role",
    "truth",
    "whole",
]

# The units that may follow a number, with their factors.
SECONDS = {
    **dict.fromkeys(("s", "sec", "secs", "second", "seconds"), 1),
    **dict.fromkeys(("m", "min", "mins", "minute", "minutes"), 60),
    **dict.fromkeys(("h", "hour", "hours"), 3600),
    **dict.fromkeys(("d", "day", "days"), 86400),
}
WEEKS = dict.fromkeys(("w", "week", "weeks"), 1)
DAYS = {**dict.fromkeys(("d", "day", "days"), 1), **dict.fromkeys(WEEKS, 7)}
MEBIBYTES = {**dict.fromkeys(("m", "mb", "mi", "mib"), 1), **dict.fromkeys(("g", "gb", "gi", "gib"), 1024)}
# Each role, and a pattern of the words that installers use for it.
ROLE_WORDS = {"masters": "masters?|control_?planes?", "workers": "workers?|nodes?|minions?", "etcd": "etcd"}

_YES, _NO = ("true", "yes", "on", "y", "t", "1", "1.0"), ("false", "no", "off", "n", "f", "0", "0.0", "")
_TERM = r"([0-9]{1,15}(?:\.[0-9]{1,9})?)\s*([a-z]*)\s*"
_THOUSANDS = r"[1-9][0-9]{0,2}\.[0-9]{3}"  # 7.200 may mean 7200


def listed(value: object) -> list[str]:
    """Read names from a list, or from text such as a,b or "a b" or [a, b]. A path may contain spaces."""
    if isinstance(value, list | tuple):
        return [str(name) for name in value]
    if isinstance(value, Mapping | bool):
        raise ValueError("a list of names, such as a,b")
    text = "" if value is None else str(value).strip()
    if text.startswith("[") and text.endswith("]"):
        text = text[1:-1]
    found = re.findall(r"""  "([^"]*)" | '([^']*)' | ([^\s,/]*/[^,]*) | ([^\s,]+)  """, text, re.VERBOSE)
    return [name for groups in found if (name := "".join(groups).strip())]


def truth(value: object) -> bool:
    """Read a truth value."""
    word = str(value).strip().lower()
    if word not in (*_YES, *_NO):
        raise ValueError("true or false")
    return word in _YES


def amount(value: object, units: Mapping[str, int], what: str) -> Decimal:
    """Read a number that is not negative, in the base unit: 90, "1.5 hours" or 1h30m. `what` is the error's text."""
    text = str(value).strip().lower().removeprefix("+")
    terms = re.findall(_TERM, text)
    factors = [units.get(unit, 0) if unit or len(terms) > 1 else 1 for __, unit in terms]
    is_whole_text = terms and not re.sub(_TERM, "", text)
    if not is_whole_text or 0 in factors or any(re.fullmatch(_THOUSANDS, number) for number, __ in terms):
        raise ValueError(what)
    if factors != sorted(set(factors), reverse=True):
        raise ValueError(what)
    return sum((Decimal(number) * factor for (number, __), factor in zip(terms, factors, strict=True)), Decimal())


def whole(value: object, units: Mapping[str, int] | None = None) -> int:
    """Read an amount that is a whole number of the base unit."""
    number = amount(value, units or {}, "a whole number")
    if number != int(number):
        raise ValueError("a whole number")
    return int(number)


def calendar_day(value: object) -> date:
    """Read a date that begins with its year, such as 2027-03-01 or 2027-3-1. A time after the date is ignored."""
    if found := re.fullmatch(r"([0-9]{4})([-/.])([0-9]{1,2})\2([0-9]{1,2})(?:[T ].*)?", str(value).strip()):
        with suppress(ValueError):
            return date(int(found[1]), int(found[3]), int(found[4]))
    raise ValueError("a date such as 2027-03-01")


def choice(value: object, choices: Collection[str]) -> str:
    """Return the choice that the value names, in any letter case, and with - or _."""
    for name in choices:
        if _plain(name) == _plain(value):
            return name
    raise ValueError(f"one of {', '.join(choices)}")


def role(value: object) -> str:
    """Return the role that a word such as control-plane or kube_node names. "nodes" alone may also mean all."""
    for name, words in ROLE_WORDS.items():
        if re.fullmatch(f"(?!nodes?$)(?:kube_|k8s_)?(?:{words})", _plain(value)):
            return name
    raise ValueError(f"one of {', '.join(ROLE_WORDS)}")


def nearest(word: str, known: Collection[str], cutoff: float = 0.75) -> str:
    """Return the known word that was probably meant, or ""."""
    close = difflib.get_close_matches(word.lower(), known, 1, cutoff)
    return next(iter(close or [each for each in known if word.lower() in re.split("[._]", each)]), "")


def _plain(value: object) -> str:
    return re.sub(r"[-\s]", "_", str(value).strip().lower())
