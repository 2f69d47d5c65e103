"""How long a CronJob may pause between two runs."""

from __future__ import annotations

import re

__all__ = ["longest_pause"]

_MINUTE, _HOUR = 60, 3600
_DAY = 25 * _HOUR  # when summer time ends
_MACROS = {"@hourly": _HOUR, "@daily": _DAY, "@midnight": _DAY, "@weekly": 7 * _DAY, "@monthly": 31 * _DAY}
_UNITS = {"h": _HOUR, "m": _MINUTE, "s": 1}
_ANY = ("*", "?")


def longest_pause(schedule: str) -> int:
    """Return the seconds within which the next run is certainly due; 0 if that is unknown, or may take a year."""
    words = [word for word in schedule.split() if "=" not in word]  # CRON_TZ=ZONE
    if len(words) == 2 and words[0] == "@every":
        return int(sum(float(count) * _UNITS[unit] for count, unit in re.findall(r"(\d+\.?\d*)([hms])", words[1])))
    if len(words) != 5:
        return _MACROS.get(" ".join(words), 0)
    minute, hour, day, month, weekday = words
    if month not in _ANY:
        return 0
    if day not in _ANY:
        return 62 * _DAY if re.search("29|30|31", day) else 31 * _DAY
    if weekday not in _ANY:
        return 7 * _DAY
    if hour not in _ANY:
        return (_step(hour) + 1) * _HOUR if _step(hour) else _DAY
    return _MINUTE if minute in _ANY else _step(minute) * _MINUTE or _HOUR


def _step(word: str) -> int:
    """Return N of */N, or 0."""
    found = re.fullmatch(r"\*/(\d+)", word)
    return int(found[1]) if found else 0
