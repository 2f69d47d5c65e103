"""Runs a diagnosis and a recovery during an upgrade that goes well. They must find nothing, and change nothing."""

from __future__ import annotations

from collections.abc import Collection
from concurrent.futures import ThreadPoolExecutor

from kr_lab.state import load
from kr_lab.upgrade import Line, Upgrade, is_meant, progress
from scenarios.runs import play
from scenarios.story import Story

__all__ = ["Moment", "objections", "watch_upgrade"]

Moment = tuple[str, str]  # a node, and a line of its kubeadm as `lab upgrade` takes it


def objections(story: Story, name: str) -> list[str]:
    """Run a diagnosis and a recovery now, and return all that they have found, planned or changed."""
    said = []
    for playbook in ("diagnose", "recover-power-loss"):
        run = play(story, playbook, f"{name}-{playbook}")
        if not run.report:
            said.append(f"{run.log}: no report")
        said += [f"{run.log}: found {code} on {host}" for code, host in sorted(run.findings)]
        said += [f"{run.log}: planned {kind} on {host}" for kind, host in run.planned]
        said += [f"{run.log}: {step['kind']} on {step['host']}: {step['state']}" for step in run.report.get("done", ())]
        if run.changed:
            said.append(f"{run.log}: {run.changed} tasks have changed something")
    return said


def watch_upgrade(story: Story, held: Collection[Moment] = (), running: Collection[Moment] = ()) -> list[str]:
    """Upgrade the scenario's lab to the end, and return the objections of all moments.

    At the moments in held, kubeadm waits until the product has looked. At those in running, it goes on meanwhile.
    """
    seen: list[Line] = []
    looks = {}
    with ThreadPoolExecutor(1) as pool:  # one run at a time: a second recovery would only find the first one's lock
        for line in progress(load(story.lab), Upgrade()):
            seen.append(line)
            for moment in (moment for moment in (*held, *running) if is_meant(seen, *moment)):
                looks[moment] = pool.submit(objections, story, f"line-{len(seen)}")
                if moment in held:
                    looks[moment].result()
    missed = [
        f"kubeadm on {node} printed no '{words}'" for node, words in (*held, *running) if (node, words) not in looks
    ]
    return [*missed, *(objection for look in looks.values() for objection in look.result())]
