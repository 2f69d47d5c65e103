"""Power cuts under load, on disks that acknowledge flushes too early: damage that nobody has chosen.

    PYTHONPATH=lab:tests .venv/bin/python -m scenarios.torn_cuts [--profile legacy] [--masters 1] SEED …

The seed chooses the nodes and the moment. What breaks also depends on what they write just then, so a seed does not
repeat its damage. Each cut adds a row to tests/results/torn_cuts.csv; docs/development/testing.md explains the results.
"""

from __future__ import annotations

import argparse
import random
import subprocess
import time
from dataclasses import dataclass

from scenarios.memory import commit_of
from scenarios.nodes import ask, forget, put
from scenarios.recovery import KEPT, is_kept, on_a_lab, repaired, result_of, roots
from scenarios.results import RESULTS, append_row
from scenarios.runs import Run, lab
from scenarios.story import Story

__all__ = ["Cut", "played"]

_TABLE = RESULTS / "torn_cuts.csv"
_RUNS = 8  # of the repair: each damaged layer hides the next one, and may need a consent
_LOAD = """
k='kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=10s -n load'
$k create namespace load
$k create deployment web --image registry.k8s.io/kuberevive/web:1
$k patch deployment web -p '{"spec":{"template":{"spec":{"terminationGracePeriodSeconds":0,\
"tolerations":[{"operator":"Exists"}]}}}}'
for n in $(seq 1000); do
  $k scale deployment web --replicas $((n % 2 * 8))
  for i in $(seq 20); do
    echo "{apiVersion: v1, kind: ConfigMap, metadata: {name: c$n-$i}, data: {a: x$(head -c 20000 /dev/urandom | \
base64 -w0)}}"
    echo ---
  done | sed '1i ---' | $k create -f -
  [ $((n % 3)) -ne 0 ] || $k delete configmaps --all --wait=false
done
"""


@dataclass(frozen=True)
class Cut:
    """One power cut, and what became of it."""

    profile: str
    masters: int
    seed: int
    nodes: tuple[str, ...]  # whose disks were torn
    found: tuple[str, ...]  # CODE@HOST that were repaired, refused or left, without the usual consequences
    runs: int
    consents: tuple[str, ...]  # and what was done by hand
    result: str  # healthy | refused: all that is left has a refusal | unexplained | hung: its runs are not recorded
    is_data_kept: bool | None  # None: no API server answers
    commit: str

    def row(self) -> dict[str, str]:
        """Return the cut by the columns of the table."""
        return {
            "profile": self.profile,
            "masters": str(self.masters),
            "seed": str(self.seed),
            "torn": " ".join(self.nodes),
            "found": ", ".join(self.found),
            "runs": str(self.runs),
            "consents": ", ".join(self.consents),
            "result": self.result,
            "data": KEPT[self.is_data_kept],
            "commit": self.commit,
        }


def played(profile: str, seed: int, masters: int = 3, keep: bool = False) -> Cut:
    """Play a cut on its own lab, and record it. With keep, a result that is not healthy exits and leaves the lab up."""
    story = Story(f"torn-{profile}-{masters}-{seed}", "", profile, topology=f"{masters}+1")
    commit = commit_of()
    with on_a_lab(story, keep) as data:
        nodes = _cut(story, random.Random(seed))
        try:
            runs, consents = repaired(story, _RUNS)
            found, result = _found(runs), result_of(story, runs[-1])
        except subprocess.TimeoutExpired as hung:
            print(hung)
            runs, consents, found, result = [], (), (), "hung"
        is_data_kept = is_kept(story, data)
        cut = Cut(profile, masters, seed, nodes, found, len(runs), consents, result, is_data_kept, commit)
        append_row(_TABLE, cut.row())
        if keep and result != "healthy":
            raise SystemExit(cut.row())
        return cut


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


def _found(runs: list[Run]) -> tuple[str, ...]:
    done = [(code, step["host"]) for run in runs for step in run.report["done"] for code in step["codes"]]
    done = [
        (code, host)
        for code, host in done
        if not code.endswith((".down", "_backoff", ".start_unsafe", ".start_overdue"))
    ]
    return tuple(dict.fromkeys(f"{code}@{host}" for code, host in (*done, *roots(runs[-1]))))


def _main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("seeds", nargs="+", type=int)
    parser.add_argument("--profile", default="current")
    parser.add_argument("--masters", type=int, default=3)
    parser.add_argument(
        "--keep", action="store_true", help="stop at a result that is not healthy, and leave its lab up"
    )
    given = parser.parse_args()
    for seed in given.seeds:
        print(played(given.profile, seed, given.masters, given.keep).row(), flush=True)


if __name__ == "__main__":
    _main()
