"""Breaks the lab's shop in the ways of outages.py, and checks that the cause is named and the shop serves again.

    PYTHONPATH=lab:tests .venv/bin/python -m scenarios.applications [--seed N] [--labs N] [NUMBER …]

Without numbers, it plays the outages that tests/results/applications.csv lacks for that seed, so it can be resumed.
Whether the shop serves is decided without the product. docs/development/testing.md explains the results.
"""

from __future__ import annotations

import random
import time
from dataclasses import dataclass, replace
from typing import NamedTuple

from kr_lab import power
from kr_lab.host import LabError
from kr_lab.layouts import stored
from kr_lab.shop import Verdict, judge
from kr_lab.state import Lab
from scenarios.outage_series import Result, Series, diagnosed, first_finding, is_named, line_of, recovered
from scenarios.outages import OUTAGES, Outage, Site
from scenarios.results import RESULTS
from scenarios.story import Story

__all__ = ["COUNT", "SERIES", "Outcome"]

COUNT = len(OUTAGES)
_SETTLE = 60  # seconds after an outage until the operator looks. What ends sooner by itself has broken nothing.


@dataclass(frozen=True)
class Outcome(Result):
    """What became of one outage of the shop."""

    called_healthy: bool = False
    named: bool = False
    serves: bool = False
    second_writer: bool = False
    lost_lines: int = 0

    def counts(self) -> dict[str, bool]:
        """Return what the outcome adds to the totals."""
        return {
            "broken": self.broken,
            "called healthy": self.called_healthy,
            "second writer": self.second_writer,
            "lost lines": self.lost_lines > 0,
            "named": self.named,
            "serves again": self.serves,
        }


class _Injected(NamedTuple):
    site: Site
    outage: Outage
    before: Verdict


class _ShopSeries(Series[_Injected, Outcome]):
    def inject(self, lab: Lab, number: int, chance: random.Random) -> _Injected:
        """Let the outage happen. Raise LabError unless the shop stays down, with all of its data."""
        site = Site(lab, chance)
        outage = OUTAGES[number - 1][0](site)
        time.sleep(_SETTLE)
        verdict = judge(lab)
        if verdict.is_harmed or not verdict.down:
            raise LabError(f"{outage.says}, but:\n{verdict.text()}")
        return _Injected(site, outage, verdict)

    def outcome_of(self, story: Story, number: int, injected: _Injected) -> Outcome:
        site, outage, before = injected
        settings = {"kuberevive_settle_seconds": 120, **outage.settings}
        if outage.has_fence:
            settings["kuberevive_fence_command"] = "{{ lab_power }} {{ inventory_hostname }}"
        story = replace(story, settings=settings, allow=outage.allow)
        seen = diagnosed(story)
        if not judge(site.lab).down:  # it has ended by itself
            return Outcome(number, outage.says, broken=False)
        runs, consents = recovered(story, site.lab, seen, outage.is_gone)
        after = judge(site.lab, 30 if runs[-1].rc else 90)
        (story.out / "shop.txt").write_text(f"{before.text()}\n\n{after.text()}\n", encoding="utf-8")
        return Outcome(
            number,
            outage.says,
            broken=True,
            called_healthy=seen.rc == 0 or (runs[-1].rc == 0 and bool(after.down)),
            named=is_named(first_finding(seen), outage.names),
            serves=not after.down,
            second_writer=bool(after.second_writers),
            lost_lines=after.lost,
            first=line_of(first_finding(seen)),
            consents=consents,
        )

    def is_put_back(self, injected: _Injected, outcome: Outcome) -> bool:
        reuse = injected.outage.reuse
        is_reusable = reuse == "always" or (reuse == "repaired" and outcome.serves)
        return is_reusable and _is_put_back(injected.site)


def _is_put_back(site: Site) -> bool:
    """Switch all nodes on, remove taints and the product's files, and start the shop anew. Tell whether it serves."""
    try:
        power.start(site.lab, site.lab.nodes)
        site.fault("node.reconnected", "w2")
        for node in site.lab.nodes:
            site.sh(node.name, "rm -rf /var/lib/kuberevive /run/san/volumes/*/db.pid; systemctl start kubelet")
            site.until_back(node.name)
        site.api("wait node --all --for=condition=Ready --timeout=90s")
        site.api("patch node w1 w2 -p", '{"spec": {"taints": null, "unschedulable": null}}')
        site.api("scale statefulset db --replicas=0")
        site.api("delete pod db-0 mailer --ignore-not-found --timeout=90s")
        site.api("wait volumeattachment --all --for=delete --timeout=60s")
        site.api("scale statefulset db --replicas=1")
        stored.apply(site.lab, "shop")
        verdict = judge(site.lab, 90)
    except LabError:
        return False
    return not verdict.down and not verdict.is_harmed and verdict.writer == "w2"


SERIES = _ShopSeries("outage", "shop", RESULTS / "applications.csv", [report for _, report in OUTAGES], Outcome)

if __name__ == "__main__":
    SERIES.main(__doc__, labs=2)
