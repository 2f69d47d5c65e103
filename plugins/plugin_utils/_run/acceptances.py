"""Read the variable kuberevive_accept as people type it. Pure."""

from __future__ import annotations

import json
from collections.abc import Mapping
from contextlib import suppress

from .._diagnose.accepted import Acceptance
from .._typed.values import calendar_day, listed
from .requirements import read_workloads

__all__ = ["read_acceptances"]

_KEYS = ("code", "hosts", "reason", "until", "host", "workloads", "workload")
_FORM = "a list of entries with code, hosts or workloads, reason and, if you like, until"


def read_acceptances(value: object) -> list[Acceptance]:
    """Return the entries, from a list or its JSON. Raise ValueError with the form that the value must have."""
    if isinstance(value, str):
        with suppress(ValueError):
            value = json.loads(value.strip() or "[]")
    if not isinstance(value, list | tuple):
        raise ValueError(_FORM)
    entries = []
    for number, entry in enumerate(value, 1):
        try:
            entries.append(_entry(entry))
        except ValueError as error:
            raise ValueError(f"{_FORM} (entry {number}: {error})") from None
    return entries


def _entry(entry: object) -> Acceptance:
    if not isinstance(entry, Mapping):
        raise ValueError("this is no map")
    if unknown := [key for key in entry if key not in _KEYS]:
        raise ValueError(f"{unknown[0]} is no key")
    named = [entry[key] for key in ("hosts", "host") if entry.get(key) is not None]
    names = (name for given in named for name in (given if isinstance(given, list | tuple) else [given]))
    read = Acceptance(
        code=str(entry.get("code") or "").strip(),
        hosts=[host for name in names for host in listed(str(name))],
        reason=" ".join(str(entry.get("reason") or "").split()),
        until=_day(entry.get("until")),
    )
    if workloads := [name for key in _KEYS[-2:] for name in read_workloads(entry.get(key) or [])]:
        read["workloads"], read["hosts"] = workloads, read["hosts"] or ["all"]
    if missing := [key for key in _KEYS[:3] if not read.get(key)]:
        raise ValueError(f"{missing[0]} is missing")
    return read


def _day(value: object) -> str:
    """Return a date or its text as YYYY-MM-DD, or "" if there is none."""
    if value is None or value == "":
        return ""
    try:
        return calendar_day(value).isoformat()
    except ValueError:
        raise ValueError("write until as YYYY-MM-DD") from None
