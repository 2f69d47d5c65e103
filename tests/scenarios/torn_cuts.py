"""Power cuts under load, on disks that acknowledge flushes too early: damage that nobody has chosen.

    PYTHONPATH=lab:tests .venv/bin/python -m scenarios.torn_cuts [--profile legacy] SEED …

The seed chooses the nodes and the moment. What breaks also depends on what they write just then, so a seed does not repeat its damage.
The operator runs recover-power-loss.yml, and again while its report has a plan or asks for a consent. If no node has an image any
more, the operator imports the images on one of them: the lab has no registry.
Prints the table of docs/damage.md.
"""

from __future__ import annotations

import argparse
import json
import random
import time
from dataclasses import dataclass, replace

from scenarios.nodes import ask, forget, put
from scenarios.runs import Run, lab, play
from scenarios.story import Story

__all__ = ["Cut", "played"]

_RUNS = 5  # of the repair: one consent can lead to the next
_LOAD = """
k='kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=10s -n load'
$k create namespace load
$k create deployment web --image registry.k8s.io/kuberevive/web:1
$k patch deployment web -p '{"spec":{"template":{"spec":{"terminationGracePeriodSeconds":0,"tolerations":[{"operator":"Exists"}]}}}}'
for n in $(seq 1000); do
  $k scale deployment web --replicas $((n % 2 * 8))
  for i in $(seq 20); do
    echo "{apiVersion: v1, kind: ConfigMap, metadata: {name: c$n-$i}, data: {a: x$(head -c 20000 /dev/urandom | base64 -w0)}}"
    echo ---
  done | sed '1i ---' | $k create -f -
  [ $((n % 3)) -ne 0 ] || $k delete configmaps --all --wait=false
done
"""


@dataclass(frozen=True)
class Cut:
    """One power cut, and what became of it."""

    profile: str
    seed: int
    nodes: tuple[str, ...]  # whose disks were torn
    found: tuple[str, ...]  # CODE@HOST that were repaired, refused or left, without the usual consequences
    runs: int
    consents: tuple[str, ...]  # and what was done by hand
    result: str  # healthy | refused: all that is left has a refusal | unexplained
    is_data_kept: bool | None  # None: no API server answers

    def row(self) -> str:
        """In Markdown."""
        found, consents = (", ".join(f"`{each}`" for each in words) or "–" for words in (self.found, self.consents))
        data = {True: "kept", False: "LOST", None: "not readable"}[self.is_data_kept]
        return f"| {self.profile} | {self.seed} | {' '.join(self.nodes)} | {found} | {self.runs} | {consents} | {self.result} | {data} |"


def played(profile: str, seed: int, keep: bool = False) -> Cut:
    """On a lab of its own. keep: it stays up if the result is unexplained."""
    story, cut = Story(f"torn-{profile}-{seed}", "", profile), None
    lab("down", "--name", story.lab)
    try:
        lab("up", "--name", story.lab, "--profile", profile, timeout=3600)
        story.out.mkdir(parents=True, exist_ok=True)
        story.inventory.write_text(lab("inventory", "--name", story.lab), encoding="utf-8")
        forget(story)
        data = json.loads(lab("snapshot-data", "--name", story.lab))
        nodes = _cut(story, random.Random(seed))
        runs, consents = _repaired(story)
        result = _result(runs[-1])
        cut = Cut(profile, seed, nodes, _found(runs), len(runs), consents, result, _is_kept(story, data))
        return cut
    finally:
        if not keep or (cut is not None and cut.result != "unexplained"):
            lab("down", "--name", story.lab)


def _is_kept(story: Story, data: dict[str, object]) -> bool | None:
    try:
        after = json.loads(lab("snapshot-data", "--name", story.lab))
    except RuntimeError:
        return None
    return {key: after.get(key) for key in data} == data


def _cut(story: Story, chance: random.Random) -> tuple[str, ...]:
    """All nodes lose their power; the disks of some are torn."""
    torn = tuple(sorted(chance.sample(story.nodes, chance.randint(2, len(story.nodes)))))
    put(story, "m1", "/run/load.sh", _LOAD)
    ask(story, "m1", "systemd-run --unit load sh /run/load.sh")
    time.sleep(chance.uniform(8, 20))  # the moment
    lab("cut", "--name", story.lab, "--torn", *torn)
    lab("cut", "--name", story.lab)
    lab("start", "--name", story.lab)
    forget(story)
    time.sleep(chance.uniform(20, 60))  # until the operator is there
    return torn


def _repaired(story: Story) -> tuple[list[Run], tuple[str, ...]]:
    """The runs, and what the operator has done besides."""
    runs: list[Run] = []
    imported: tuple[str, ...] = ()
    for number in range(1, _RUNS + 1):
        runs.append(run := play(story, "recover-power-loss", f"repair-{number}"))
        asked = [name for each in run.report["refused"] for name in each["consent"].split() if name not in story.allow]
        if not run.rc or not (asked or run.planned):
            break
        story = replace(story, allow=tuple(dict.fromkeys((*story.allow, *asked))))
        hosts = [step["host"] for step in run.report["done"] if "no other node has" in step["msg"]]
        if hosts and not imported:
            lab("import-images", "--name", story.lab, hosts[0], timeout=900)
            imported = (f"images imported on {hosts[0]}",)
    return runs, (*story.allow, *imported)


def _roots(run: Run) -> list[tuple[str, str]]:
    return [(f["code"], f["host"]) for f in run.report["findings"] if f["severity"] == "critical" and not f["cause"]]


def _result(run: Run) -> str:
    if not run.rc:
        return "healthy"
    refusals = (*run.report["refused"], *(step for step in run.report["done"] if step["state"] == "refused"))
    refused = {(code, each["host"]) for each in refusals for code in each["codes"]}
    refused |= {(code, host) for code, host in _roots(run) if code == "host.filesystem_corrupted"}  # it needs fsck
    return "refused" if _roots(run) and set(_roots(run)) <= refused else "unexplained"


def _found(runs: list[Run]) -> tuple[str, ...]:
    done = [(code, step["host"]) for run in runs for step in run.report["done"] for code in step["codes"]]
    done = [
        (code, host)
        for code, host in done
        if not code.endswith((".down", "_backoff", ".start_unsafe", ".start_overdue"))
    ]
    return tuple(dict.fromkeys(f"{code}@{host}" for code, host in (*done, *_roots(runs[-1]))))


def _main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("seeds", nargs="+", type=int)
    parser.add_argument("--profile", default="current")
    parser.add_argument("--keep", action="store_true", help="stop at an unexplained result, and leave its lab up")
    given = parser.parse_args()
    for seed in given.seeds:
        cut = played(given.profile, seed, given.keep)
        print(cut.row(), flush=True)
        if given.keep and cut.result == "unexplained":
            raise SystemExit(1)


if __name__ == "__main__":
    _main()
