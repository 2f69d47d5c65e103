"""Names of many nodes in few words: m1, m2, m3, w1 to w97 except w12. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable

__all__ = ["NodeNames"]

_ADDRESS = re.compile(r"((?:\d+\.){3})(\d+)()")
_NUMBERED = re.compile(r"([^.]*?)(\d+)([^.\d]*(?:\..*)?)")  # the last number of the host name, before its domain
_FEW = 3  # up to this many consecutive nodes are named one by one
_MOST = 6  # the most names and ranges in one text


class NodeNames:
    """Abbreviates lists of a cluster's nodes. A range stands for the inventory's nodes between its ends."""

    def __init__(self, names: Iterable[str]) -> None:
        self._series: dict[str, tuple[str, str]] = {}
        self._members: dict[tuple[str, str], list[str]] = {}
        numbers: dict[str, int] = {}
        for name in dict.fromkeys(names):
            found = _ADDRESS.fullmatch(name) or _NUMBERED.fullmatch(name)
            series = (found[1], found[3]) if found else (name, "")
            numbers[name] = int(found[2]) if found else 0
            self._series[name] = series
            self._members.setdefault(series, []).append(name)
        self._places = {series: place for place, series in enumerate(self._members)}
        for members in self._members.values():
            members.sort(key=lambda name: (numbers[name], name))

    def short(self, names: Collection[str]) -> str:
        """Format these nodes as at most six names and ranges, such as "m1, w1 to w97 except w12"."""
        chosen = set(names)
        parts: list[tuple[str, int]] = []  # a name or a range, and how many nodes it is
        missing: list[str] = []
        found = dict.fromkeys(self._series.get(name, (name, "")) for name in names)
        for series in sorted(found, key=lambda each: self._places.get(each, len(self._places))):
            members = self._members.get(series, [series[0]])
            runs, gaps = _runs(members, chosen)
            inside, outside = sum(map(len, runs)), sum(map(len, gaps))
            if outside and inside > _FEW * (outside + 1):
                parts.append((f"{runs[0][0]} to {runs[-1][-1]}", inside))
                missing += [name for gap in gaps for name in gap]
            else:
                parts += _counted(runs)
        text = _cut(parts)
        few = " and ".join(missing) if len(missing) <= _FEW else f"{len(missing)} of them"
        return f"{text} except {few}" if missing else text

    def example(self, names: Collection[str]) -> str:
        """Name these nodes if there are at most six, else the first one and a count of the rest."""
        listed = list(dict.fromkeys(names))
        return self.short(listed) if len(listed) <= _MOST else f"{listed[0]} and {len(listed) - 1} more"


def _runs(members: list[str], chosen: set[str]) -> tuple[list[list[str]], list[list[str]]]:
    """Return the runs of consecutive chosen members, and the gaps between those runs."""
    runs: list[list[str]] = []
    gaps: list[list[str]] = []
    gap: list[str] = []
    for name in members:
        if name not in chosen:
            gap.append(name)
        elif gap or not runs:
            if runs:
                gaps.append(gap)
            runs.append([name])
            gap = []
        else:
            runs[-1].append(name)
    return runs, gaps


def _counted(runs: list[list[str]]) -> list[tuple[str, int]]:
    """Return (text, number of nodes) pairs: a range for each long run, single names for a short one."""
    counted: list[tuple[str, int]] = []
    for run in runs:
        counted += [(f"{run[0]} to {run[-1]}", len(run))] if len(run) > _FEW else [(name, 1) for name in run]
    return counted


def _cut(parts: list[tuple[str, int]]) -> str:
    """Join names and ranges, ending with "and N more" if there are too many."""
    if len(parts) <= _MOST:
        return ", ".join(text for text, __ in parts)
    kept, rest = parts[: _MOST - 1], parts[_MOST - 1 :]
    return f"{_cut(kept)} and {sum(count for __, count in rest)} more"
