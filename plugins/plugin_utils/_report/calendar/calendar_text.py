"""Render the certificate calendar for a terminal, as JSON and as CSV. Pure."""

from __future__ import annotations

import csv
import io
import json
from collections.abc import Sequence
from dataclasses import fields
from typing import Any

from ...codec import to_plain
from .. import report
from ..data.shapes import RunOutcome
from ..terminal import aligned, plain
from .calendar import Calendar, Row, Unknown

__all__ = ["SCHEMA", "as_csv", "as_json", "as_text", "counts", "ending"]

SCHEMA = 1  # raise this when a field is removed or changes its meaning, but not for a new field
_STATES = ("expired", "near", "not_yet_valid", "unreadable", "ok")
_HEADS = ("EXPIRES (UTC)", "DAYS", "STATE", "NODE", "KIND", "FILE", "SUBJECT", "SIGNED BY", "RENEWED BY")
_RIGHT = 1  # the index of the right-aligned column
_NAMED = 5  # the most items to name in one sentence
_NEXT = "Next step: run diagnose.yml, which names the cause and the command that repairs it."
_FORMULA = ("=", "+", "-", "@", "\t", "\r")


def counts(calendar: Calendar) -> dict[str, int]:
    """Count the certificates in each state."""
    return {state: sum(row.state == state for row in calendar.rows) for state in _STATES}


def ending(calendar: Calendar) -> str:
    """Return why the run ends with exit code 2, or "" for exit code 0."""
    bad = [f"{row.node}:{row.path} ({_label(row.state)})" for row in calendar.rows if row.critical]
    unknown = list(dict.fromkeys(each.node for each in calendar.unknown if each.critical))
    parts = []
    if bad:
        parts.append(f"certificates that the cluster relies on are unusable: {_some(bad)}")
    if unknown:
        parts.append(f"not everything could be inspected on {_some(unknown)}")
    return "; ".join(parts) + f". The table above gives the details. {_NEXT}" if parts else ""


def as_text(calendar: Calendar) -> str:
    """Render the calendar as a table, followed by what could not be inspected and a summary line."""
    head, *table = aligned([_HEADS, *map(_cells, calendar.rows)], right=_RIGHT)
    lines = ["", head]
    for row, line in zip(calendar.rows, table, strict=True):
        lines.append(line)
        if row.reason:
            lines.append(f"    {plain(row.reason)}")
    if calendar.unknown:
        lines += ["", "Not inspected:"]
        lines += [f"  {each.node}  {each.what}: {plain(each.why)}" for each in calendar.unknown]
    return "\n".join([*lines, "", _verdict(calendar), ""])


def as_json(calendar: Calendar, run_id: str) -> str:
    """Render the calendar as the JSON that docs/certificate-report.md describes."""
    data = {
        "schema": SCHEMA,
        "run": run_id,
        "made_at": calendar.now.isoformat(),
        "renew_within_days": calendar.within.total_seconds() / 86400,
        "verdict": _verdict(calendar),
        "outcome": _outcome(calendar),
        "counts": counts(calendar),
        "nodes": report.nodes(calendar.nodes),
        "certificates": to_plain(calendar.rows),
        "could_not_tell": to_plain(calendar.unknown),
    }
    return json.dumps(data, indent=2, sort_keys=True) + "\n"


def _outcome(calendar: Calendar) -> RunOutcome:
    """Return the reason of `ending` in one word for scripts."""
    if any(row.critical for row in calendar.rows):
        return "broken"
    return "unproven" if any(each.critical for each in calendar.unknown) else "ok"


def as_csv(calendar: Calendar) -> str:
    """Render the calendar as CSV, with a could_not_tell row for each thing that was not inspected."""
    names = [field.name for field in fields(Row)]
    text = io.StringIO()
    writer = csv.DictWriter(text, names, restval="")
    writer.writeheader()
    lines: list[dict[str, Any]] = [*to_plain(calendar.rows), *map(_unknown_row, calendar.unknown)]
    for line in lines:
        writer.writerow({name: _harmless(value) for name, value in line.items()})
    return text.getvalue()


def _unknown_row(each: Unknown) -> dict[str, Any]:
    reason = f"{each.what}: {each.why}"
    return {"node": each.node, "state": "could_not_tell", "reason": reason, "critical": each.critical}


def _harmless(value: Any) -> Any:
    """Format a CSV cell, escaping text that a spreadsheet would run as a formula. Negative numbers stay numbers."""
    if isinstance(value, bool):
        return str(value).lower()
    if not isinstance(value, str):
        return value
    text = "\n".join(map(plain, value.split("\n")))
    return f"'{text}" if value.startswith(_FORMULA) else text


def _cells(row: Row) -> tuple[str, ...]:
    renewed = f"{row.renewed_by}: {row.because}" if row.because else row.renewed_by
    return (
        f"{row.not_after:%Y-%m-%d %H:%M}" if row.not_after else "?",
        "?" if row.days_left is None else str(row.days_left),
        _label(row.state),
        row.node,
        _label(row.kind),
        plain(row.path),
        plain(row.subject),
        plain(row.signed_by or row.issuer),
        plain(renewed),
    )


def _verdict(calendar: Calendar) -> str:
    """Return the summary: how many certificates are due, and which expires next."""
    number = counts(calendar)
    due = ", ".join(f"{number[state]} {_label(state)}" for state in _STATES if state != "ok" and number[state])
    reached = sum(node.reachable for node in calendar.nodes)
    left_out = {each.node for each in calendar.unknown} - {node.name for node in calendar.nodes}
    summary = f"{len(calendar.rows)} certificates on {reached} of {len(calendar.nodes) + len(left_out)} nodes: "
    summary += f"{due or 'nothing is due'} (near: within {calendar.within.days} days)."
    coming = next((row for row in calendar.rows if row.not_after and row.not_after > calendar.now), None)
    if coming is not None:
        when = f"{coming.not_after:%Y-%m-%d %H:%M} UTC"
        summary += f" Next to expire: {when}, in {coming.days_left} days: {coming.node}:{plain(coming.path)}."
    return summary


def _label(name: str) -> str:
    return {"ca": "CA", "user_copy": "user's copy"}.get(name, name.replace("_", " "))


def _some(names: Sequence[str]) -> str:
    """Join the first few names, and count the rest."""
    rest = f" and {len(names) - _NAMED} more" if len(names) > _NAMED else ""
    return ", ".join(plain(name) for name in names[:_NAMED]) + rest
