"""Empties, halves and zeroes each file that a control plane node reads, one after the other on one lab.

    PYTHONPATH=lab:tests .venv/bin/python -m scenarios.files [--profile legacy] [--lab NAME] [--no-repair] [PATTERN …]

Every damage is diagnosed. One of the three of each file is repaired by recover-power-loss.yml, and the test undoes the
others. The components keep running meanwhile, so the finding cannot come from their logs. Prints a table;
docs/development/testing.md explains it.
"""

from __future__ import annotations

import argparse
import os
import shlex
import sys
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from fnmatch import fnmatch

from scenarios.nodes import ask, forget
from scenarios.runs import Run, lab, lab_up, play
from scenarios.story import INHERITED, Story
from scenarios.unattended import until

__all__ = ["Cell", "played", "table"]

_NODE = "m2"
_KEPT = "/root/undamaged"
_NOTICED = 30  # seconds until a kubelet has reported that its node has no network
_DAMAGES = {
    "empty": 'truncate -s 0 "$f"',
    "torn": 'truncate -s "$(($(stat -L -c %s "$f") / 2))" "$f"',
    "NUL": 'size=$(stat -L -c %s "$f"); truncate -s 0 "$f"; truncate -s "$size" "$f"',
}
# Not the dated file behind the kubelet's link, which is the same, nor what only the lab or only kubeadm reads.
_FILES = """
find /etc/kubernetes /etc/cni/net.d /etc/containerd /etc/docker /var/lib/kubelet \
/usr/lib/systemd/system/kubelet.service* \
  -maxdepth 3 -xdev -xtype f -size +0 2>/dev/null |
  grep -vE '/pods/|/tmp/|/kubelet-client-2|20-after-runtime|instance-config|docker/key.json' | sort
"""


@dataclass(frozen=True)
class Cell:
    """What became of one damage."""

    path: str
    damage: str
    result: str  # repaired | planned | refused | reported | missed | failed
    codes: tuple[str, ...]  # of the findings that name the file


def played(profile: str, patterns: Sequence[str] = (), repair: bool = True) -> Iterator[Cell]:
    """On a lab of its own, unless KUBEREVIVE_INHERITED_LAB names one. patterns: only these files."""
    story = Story(f"files-{profile}", "", profile)
    is_own = story.lab == story.name
    try:
        if is_own:
            lab_up(story)
        story.out.mkdir(parents=True, exist_ok=True)
        story.inventory.write_text(lab("inventory", "--name", story.lab), encoding="utf-8")
        forget(story)
        data = lab("snapshot-data", "--name", story.lab)
        paths = [
            p for p in ask(story, _NODE, _FILES).split() if not patterns or any(fnmatch(p, f"*{x}*") for x in patterns)
        ]
        for number, path in enumerate(paths):
            for turn, damage in enumerate(_DAMAGES):
                yield _cell(story, path, damage, repair and turn == number % len(_DAMAGES))
        if lab("snapshot-data", "--name", story.lab) != data:
            raise AssertionError("the objects of the cluster have changed")
    finally:
        if is_own:
            lab("down", "--name", story.lab)


def _cell(story: Story, path: str, damage: str, repair: bool) -> Cell:
    name, file = f"{path.strip('/').replace('/', '_')}.{damage}", f"f={shlex.quote(path)}"
    until(300, lambda: not play(story, "diagnose", "before").findings, f"a healthy cluster before {name}")
    ask(story, _NODE, f'{file}; cat "$f" >{_KEPT}; {_DAMAGES[damage]}')
    deadline = time.monotonic() + _NOTICED
    while not (codes := _naming(seen := play(story, "diagnose", name), path)) and time.monotonic() < deadline:
        time.sleep(1)
    result = _result(seen, codes)
    if repair and result == "planned":
        done = play(story, "recover-power-loss", f"{name}.repair")
        is_refused = {step["state"] for step in done.report["done"]} == {"refused"}  # by what it found on the node
        result = "refused" if is_refused else "failed" if done.rc or done.findings else "repaired"
    if result != "repaired":
        ask(story, _NODE, f'{file}; cat {_KEPT} >"$f"')
    return Cell(path, damage, result, codes)


def _naming(seen: Run, path: str) -> tuple[str, ...]:
    own = (f for f in seen.report["findings"] if f["host"] == _NODE and f["severity"] != "info")
    return tuple(dict.fromkeys(f["code"] for f in own if path in " ".join((f["summary"], *f["evidence"]))))


def _result(seen: Run, codes: tuple[str, ...]) -> str:
    for result, part in (("planned", "steps"), ("refused", "refused"), ("refused", "undecided")):
        if any(each["host"] == _NODE and set(each["codes"]) & set(codes) for each in seen.report[part]):
            return result
    return "reported" if codes else "missed"


def table(cells: Sequence[Cell]) -> str:
    """In Markdown, a row for each file."""
    rows = [f"| file | {' | '.join(_DAMAGES)} | finding |", "|---" * (len(_DAMAGES) + 2) + "|"]
    for path in dict.fromkeys(cell.path for cell in cells):
        own = [cell for cell in cells if cell.path == path]
        codes = dict.fromkeys(f"`{code}`" for cell in own for code in cell.codes)
        rows.append(f"| `{path}` | {' | '.join(cell.result for cell in own)} | {', '.join(codes)} |")
    return "\n".join(rows)


def _main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("patterns", nargs="*")
    parser.add_argument("--profile", default="current")
    parser.add_argument("--lab", default="", help="a running lab, which stays up")
    parser.add_argument("--no-repair", action="store_true")
    given = parser.parse_args()
    os.environ[INHERITED] = given.lab
    cells = []
    for cell in played(given.profile, given.patterns, not given.no_repair):
        print(cell.path, cell.damage, cell.result, *cell.codes, file=sys.stderr, flush=True)
        cells.append(cell)
    print(table(cells))


if __name__ == "__main__":
    _main()
