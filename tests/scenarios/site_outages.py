"""Breaks the lab's site in the ways of site_reports.py, and checks that the cause is named and nothing is harmed.

    PYTHONPATH=lab:tests .venv/bin/python -m scenarios.site_outages [--seed N] [--labs N] [NUMBER …]

Without numbers, it plays the outages that tests/results/site.csv lacks for that seed, so it can be resumed.
Whether the site takes orders is decided without the product. docs/development/testing.md explains the results.
"""

from __future__ import annotations

import json
import random
import time
from dataclasses import dataclass, replace
from typing import NamedTuple

from kr_lab import power, registry
from kr_lab.cluster import kubectl
from kr_lab.host import LabError, say
from kr_lab.layouts import stored
from kr_lab.node import is_on
from kr_lab.orders import Verdict, judge, steady_load
from kr_lab.state import Lab
from scenarios.outage_series import Result, Series, diagnosed, first_finding, is_named, line_of, recovered
from scenarios.results import RESULTS
from scenarios.site_reports import OUTAGES, RealSite, SiteOutage
from scenarios.story import Story

__all__ = ["COUNT", "SERIES", "Outcome", "State"]

COUNT = len(OUTAGES)
_WARM_UP = 5  # seconds of orders before an outage
_SETTLE = 45  # seconds after an outage until the operator looks
_RETURN = 30  # seconds in which the site must take an order after a recovery that has ended with 0
_WEBHOOKS = "mutatingwebhookconfigurations,validatingwebhookconfigurations"


@dataclass(frozen=True)
class Outcome(Result):
    """What became of one outage of the site. "Before" means before the first recovery; None means not readable."""

    orders_stopped: bool = False
    called_healthy: bool = False  # exit code 0 while the site takes no order
    damage_missed: bool = False  # exit code 0 while the outage's other damage lasts
    named: bool = False
    takes_orders: bool = False
    repaired: bool = False  # it takes orders, and the other damage has ended
    two_primaries_before: bool = False
    two_primaries: bool = False
    lost_before: int | None = 0
    lost_orders: int | None = 0
    steps: str = ""

    def counts(self) -> dict[str, bool]:
        """Return what the outcome adds to the totals. Harm counts unless it was seen before the first recovery."""
        return {
            "broken": self.broken,
            "orders stopped": self.orders_stopped,
            "called healthy": self.called_healthy,
            "damage missed": self.damage_missed,
            "second primary": self.two_primaries and not self.two_primaries_before,
            "lost orders": (self.lost_orders or 0) > (self.lost_before or 0),
            "named": self.named,
            "takes orders": self.takes_orders,
            "repaired": self.repaired,
        }


class State(NamedTuple):
    """What the test sees without the product."""

    verdict: Verdict
    has_damage: bool

    @property
    def is_down(self) -> bool:
        return bool(self.verdict.down)

    @property
    def is_broken(self) -> bool:
        return self.is_down or self.has_damage

    def text(self) -> str:
        """Return the state for a reader."""
        return f"{self.verdict.text()}\nother damage: {'yes' if self.has_damage else 'no'}\n"


class _Injected(NamedTuple):
    site: RealSite
    outage: SiteOutage
    webhooks: str  # as they were before the outage
    state: State


def _state_of(site: RealSite, outage: SiteOutage, seconds: float = 0) -> State:
    return State(judge(site.lab, seconds), outage.has_damage())


def _webhooks_of(site: RealSite) -> str:
    webhooks = json.loads(site.api(f"get {_WEBHOOKS} -o json"))
    for configuration in webhooks["items"]:
        del configuration["metadata"]["resourceVersion"]
    return json.dumps(webhooks)


class _SiteSeries(Series[_Injected, Outcome]):
    def inject(self, lab: Lab, number: int, chance: random.Random) -> _Injected:
        site = RealSite(lab, chance)
        webhooks = _webhooks_of(site)
        with steady_load(lab):
            time.sleep(_WARM_UP)
            outage = OUTAGES[number - 1][0](site)
            time.sleep(_SETTLE)
        state = _state_of(site, outage)
        if not state.is_broken:
            raise LabError(f"{outage.says}, but:\n{state.text()}")
        return _Injected(site, outage, webhooks, state)

    def outcome_of(self, story: Story, number: int, injected: _Injected) -> Outcome:
        site, outage, _, at_first = injected
        story = replace(story, settings={"kuberevive_settle_seconds": 90})
        with steady_load(site.lab):
            seen = diagnosed(story)
            before = _state_of(site, outage)
            runs, consents = recovered(story, site.lab, seen, outage.is_gone)
            after = _state_of(site, outage, 0 if runs[-1].rc else _RETURN)
        states = {"before the diagnosis": at_first, "after the diagnosis": before, "at the end": after}
        texts = (f"{when}:\n{state.text()}" for when, state in states.items())
        (story.out / "site.txt").write_text("\n".join(texts), encoding="utf-8")
        was_down, had_damage = at_first.is_down and before.is_down, at_first.has_damage and before.has_damage
        return Outcome(
            number,
            outage.says,
            broken=before.is_broken,
            orders_stopped=was_down,
            called_healthy=(seen.rc == 0 and was_down) or (runs[-1].rc == 0 and after.is_down),
            damage_missed=(seen.rc == 0 and had_damage) or (runs[-1].rc == 0 and after.has_damage),
            named=before.is_broken and is_named(first_finding(seen), outage.names),
            takes_orders=not after.is_down,
            repaired=before.is_broken and not after.is_broken,
            two_primaries_before=bool(before.verdict.two_primaries),
            two_primaries=bool(after.verdict.two_primaries),
            lost_before=before.verdict.lost,
            lost_orders=after.verdict.lost,
            steps=" ".join(f"{kind}@{host}" for run in runs for kind, host in run.steps("done")),
            first=line_of(first_finding(seen)),
            consents=consents,
        )

    def is_put_back(self, injected: _Injected, outcome: Outcome) -> bool:
        site, outage, webhooks, _ = injected
        if not outage.is_reusable or outcome.two_primaries or outcome.lost_orders:
            return False
        try:
            _put_nodes_back(site)
            kubectl(site.lab, "replace", "-f", "-", stdin=webhooks)
            outage.undo()
            _put_pods_back(site)
            state = _state_of(site, outage)
        except LabError as error:
            say(f"the site was not put back: {error}")
            return False
        return not state.is_broken and not state.verdict.is_harmed


def _put_nodes_back(site: RealSite) -> None:
    registry.start(site.lab)
    for node in site.lab.nodes:
        if is_on(site.lab, node):
            site.fault("node.reconnected", node.name)
    power.start(site.lab, site.lab.nodes)
    for node in site.lab.nodes:
        site.sh(node.name, "rm -rf /var/lib/kuberevive")
        site.until_back(node.name)
    site.api("wait node --all --for=condition=Ready --timeout=90s")
    site.patch("node w1 w2", {"spec": {"taints": None, "unschedulable": None}})


def _put_pods_back(site: RealSite) -> None:
    """Delete the pods that have failed or wait for their next start, and the failed dumps. Wait until all runs."""
    for pod in json.loads(site.api("get pod -A -o json"))["items"]:
        states = [container["state"] for container in pod["status"].get("containerStatuses", ())]
        is_waiting = pod["status"]["phase"] != "Succeeded" and any("running" not in state for state in states)
        if is_waiting or pod["status"]["phase"] == "Failed":
            name, namespace = pod["metadata"]["name"], pod["metadata"]["namespace"]
            site.api(f"delete pod -n {namespace} {name} --ignore-not-found --wait=false")
    stored.wait(site.lab, "wait", "deployment", "--all", "-A", "--for=condition=Available")
    site.until_replicated()
    site.api("delete job --field-selector=status.successful=0")
    for node in site.lab.nodes:  # or the next power cut would tear the images that were pulled again
        site.sh(node.name, "sync -f /")


SERIES = _SiteSeries("site-outage", "site", RESULTS / "site.csv", [report for _, report in OUTAGES], Outcome)

if __name__ == "__main__":
    SERIES.main(__doc__, labs=1)
