"""What an operator does with damage that no scenario describes, and how it ends."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from typing import Any

from kr_lab.cuts import kept_cuts
from kr_lab.state import load
from scenarios.nodes import forget, succeeds
from scenarios.runs import Run, lab, lab_up, play
from scenarios.story import Story

__all__ = ["KEPT", "asked_for", "ends_well", "is_kept", "on_a_lab", "repaired", "result_of", "roots"]

KEPT = {True: "kept", False: "LOST", None: "not readable"}  # is_kept in a table
_CORRUPTED = "host.filesystem_corrupted"  # it needs fsck
# Whether the add-ons work is decided without the product.
_ADDONS_RUN = """
k='kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system'
$k rollout status daemonset kube-proxy --timeout=330s && \
$k wait deployment coredns --for=condition=Available --timeout=330s
"""


@contextmanager
def on_a_lab(story: Story, keep: bool = False, cut: int = 0) -> Iterator[dict[str, Any]]:
    """A healthy cluster, and its data. keep: it stays up after an exception.

    cut: instead, the cluster starts from that cut of an upgrade, and the data is that from before the upgrade.
    """
    lab("down", "--name", story.lab)
    try:
        if cut:
            lab("up", "--name", story.lab, "--masters", str(len(story.masters)), "--cut", str(cut))
        else:
            lab_up(story)
        story.out.mkdir(parents=True, exist_ok=True)
        story.inventory.write_text(lab("inventory", "--name", story.lab), encoding="utf-8")
        forget(story)
        yield kept_cuts(len(story.masters)).data if cut else json.loads(lab("snapshot-data", "--name", story.lab))
        keep = False
    finally:
        if not keep:
            lab("down", "--name", story.lab)


def asked_for(run: Run) -> tuple[str, ...]:
    """The consents that its refusals name, and the steps that stopped."""
    asking = (*run.report["refused"], *run.report["done"])
    return tuple(dict.fromkeys(name for each in asking for name in each["consent"].split()))


def repaired(
    story: Story, most_runs: int = 5, answers: Callable[[Run], tuple[str, ...]] = asked_for, even_if_healthy: str = ""
) -> tuple[list[Run], tuple[str, ...]]:
    """Run recover-power-loss.yml as an operator would. Return the runs, and the operator's other actions.

    It is run again while its report asks for a consent, or has a plan and differs from the one before. The operator
    runs fsck where a corrupted file system is critical. If no node has an image any more, the operator imports the
    images on one of them: the lab has no registry. Where the report says that curl is missing, the operator installs
    it. Where it only says to wait, the operator waits. answers: the consents that the operator gives.
    even_if_healthy: a consent that the operator also gives after a run that has ended with 0.
    """
    runs: list[Run] = []
    imported: tuple[str, ...] = ()
    checked: list[str] = []
    installed: list[str] = []
    for number in range(1, most_runs + 1):
        runs.append(run := play(story, "recover-power-loss", f"repair-{number}"))
        asked = [name for name in answers(run) if name not in story.allow]
        corrupted = [host for code, host in roots(run) if code == _CORRUPTED and host not in checked]
        lacking = sorted(
            {host for each in run.report["could_not_tell"] if each["lacks"] == "curl" for host in each["on"]}
        )
        is_stuck = number > 1 and _outcome(run) == _outcome(runs[-2])
        if not run.rc and even_if_healthy not in (re.split("[=@]", name)[0] for name in asked):
            break
        if not (asked or (run.planned and not is_stuck) or corrupted or lacking):
            if is_stuck or "The cluster is still starting" not in run.text:
                break
            time.sleep(120)
        for host in lacking:
            lab(
                "exec", "--name", story.lab, host, "--", "mv", "/usr/bin/curl.off", "/usr/bin/curl"
            )  # where faults put it
            installed.append(f"curl installed on {host}")
        for host in corrupted:
            lab("fsck", "--name", story.lab, host)
            checked.append(host)
        story = replace(story, allow=tuple(dict.fromkeys((*story.allow, *asked))))
        hosts = [step["host"] for step in run.report["done"] if "no other node has" in step["msg"]]
        if hosts and not imported:
            # An import can be the first to read a corrupted database. Then the runtime crashes, and the next run says
            # why.
            with suppress(RuntimeError):
                lab("import-images", "--name", story.lab, hosts[0], timeout=900)
                imported = (f"images imported on {hosts[0]}",)
    return runs, (*story.allow, *(f"fsck on {host}" for host in checked), *imported, *installed)


def _outcome(run: Run) -> object:
    return roots(run), sorted((step["kind"], step["host"], step["state"]) for step in run.report["done"])


def roots(run: Run) -> list[tuple[str, str]]:
    """(code, host) of the critical root causes."""
    return [(f["code"], f["host"]) for f in run.report["findings"] if f["severity"] == "critical" and not f["cause"]]


def result_of(story: Story, run: Run, manual: Collection[str] = ()) -> str:
    """Classify a run's end as healthy, refused or unexplained.

    refused means that each remaining root cause has a refusal, or is in manual and has no repair.
    """
    if not run.rc:
        forget(story)  # m1 may have been rebooted
        has_addons = load(story.lab).runtime != "docker"
        return "unexplained" if has_addons and not succeeds(story, "m1", _ADDONS_RUN) else "healthy"
    refusals = (*run.report["refused"], *(step for step in run.report["done"] if step["state"] == "refused"))
    refused = {(code, each["host"]) for each in refusals for code in each["codes"]}
    manual = {*manual, _CORRUPTED}
    refused |= {(f["code"], f["host"]) for f in run.report["findings"] if f["code"] in manual and not f["repair"]}
    return "refused" if roots(run) and set(roots(run)) <= refused else "unexplained"


def is_kept(story: Story, data: dict[str, Any]) -> bool | None:
    """Whether these objects have the same UIDs and contents. None: no API server answers."""
    try:
        after = json.loads(lab("snapshot-data", "--name", story.lab))
    except RuntimeError as error:
        return False if "(NotFound)" in str(error) else None
    return {key: after.get(key) for key in data} == data


def ends_well(result: str, is_data_kept: bool | None) -> bool:
    """Of result_of and is_kept. Only a refusal may leave the data unreadable."""
    return (result, is_data_kept) in (("healthy", True), ("refused", True), ("refused", None))
