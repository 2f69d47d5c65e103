"""Names of many nodes in few words: m1, m2, m3, w1 to w97 except w12. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable

__all__ = ["NodeNames"]

_ADDRESS = re.compile(r"((?:\d+\.){3})(\d+)()")
_NUMBERED = re.compile(r"([^.]*?)(\d+)([^.\d]*(?:\..*)?)")  # the last number of the host name, before its domain
_FEW = 3  # so many neighbours are named one by one
_MOST = 6  # names and ranges at once


class NodeNames:
    """The nodes of one cluster. A range contains every node between its ends, and no number that is not in the inventory."""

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
        """These nodes, in ranges if that is shorter, and at most six names and ranges."""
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
        """Up to six of these nodes, else the first one and how many more there are."""
        listed = list(dict.fromkeys(names))
        return self.short(listed) if len(listed) <= _MOST else f"{listed[0]} and {len(listed) - 1} more"


def _runs(members: list[str], chosen: set[str]) -> tuple[list[list[str]], list[list[str]]]:
    """The members that are chosen, as runs of neighbours, and the runs of others between them."""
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
    counted: list[tuple[str, int]] = []
    for run in runs:
        counted += [(f"{run[0]} to {run[-1]}", len(run))] if len(run) > _FEW else [(name, 1) for name in run]
    return counted


def _cut(parts: list[tuple[str, int]]) -> str:
    if len(parts) <= _MOST:
        return ", ".join(text for text, __ in parts)
    kept, rest = parts[: _MOST - 1], parts[_MOST - 1 :]
    return f"{_cut(kept)} and {sum(count for __, count in rest)} more"
