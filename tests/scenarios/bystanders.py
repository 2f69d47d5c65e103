"""Watches the bystanders of a run: what it changes of the site must be named by a consent, or be an exception."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import cache
from pathlib import Path, PurePosixPath
from typing import Any

from scenarios import site_state
from scenarios.nodes import ask
from scenarios.runs import play
from scenarios.site_state import Difference, SiteState
from scenarios.story import ROOT, Story

__all__ = ["harms", "watching"]

Report = Mapping[str, Any]

_LOGS_AND_CACHES = ("/var/log/", "/var/cache/")
# A question with these words needs no list of pods.
_ALL_PODS = re.compile(r"\ball (its )?pods\b")


@contextmanager
def watching(story: Story, playbook: str | Path, name: str) -> Iterator[list[Report]]:
    """End the phase if the runs within have harmed a bystander. The caller adds their reports to the list."""
    reports: list[Report] = []
    if story.allow:  # a consent that is given in advance is never shown, so let a preview ask for it
        without = json.dumps({"kuberevive_allow": []})
        reports.append(play(story, playbook, f"questions-of-{name}", "--check", "-e", without).report)
    before = _states(story)
    yield reports
    after = _states(story)
    given = (*story.allow, *story.asks)
    by_the_scenario = "\n".join(script for __, __, script in story.meanwhile)
    found = [
        f"{host}: {harm}"
        for host in story.on
        for harm in harms(host, before[host], after[host], reports, given)
        if not _is_named(harm, by_the_scenario)
    ]
    if found:
        listed = "\n  ".join(found)
        raise AssertionError(f"scenario {story.name}: {name} has harmed bystanders that no consent names:\n  {listed}")


def _states(story: Story) -> dict[str, SiteState]:
    states = {host: site_state.parse(ask(story, host, site_state.SCRIPT, rc=None)) for host in story.on}
    for host, state in states.items():
        assert all((state.sizes, state.contents, state.units, state.mounts)), f"the site on {host} was not read"
    return states


def harms(
    host: str, before: SiteState, after: SiteState, reports: Sequence[Report], given: Sequence[str]
) -> list[Difference]:
    """Return the differences on that host which no given consent has named, and which are no stated exception."""
    text = "\n".join(_consented(reports, given))
    kinds = {step["kind"] for report in reports for step in report.get("done", ()) if step["host"] == host}
    return [
        difference
        for difference in site_state.differences(before, after)
        if not _is_named(difference, text) and not _is_exception(difference, before, kinds)
    ]


def _consented(reports: Sequence[Report], given: Sequence[str]) -> Iterator[str]:
    """Yield the questions whose consents were all given, and what the steps that needed a consent say they did."""
    names = {_plain(consent) for consent in given}
    asked = set()
    for report in reports:
        for refusal in report.get("refused", ()):
            if refusal["consent"] and {_plain(consent) for consent in refusal["consent"].split()} <= names:
                asked.add((refusal["kind"], refusal["host"]))
                yield from (refusal["reason"], *refusal["diff"], refusal["means"])
    for report in reports:
        for step in report.get("done", ()):
            is_never_free = bool(given) and step["kind"] not in _free_kinds()
            if is_never_free or (step["kind"], step["host"]) in asked:
                yield from (step["title"], *step["lines"], *step["diff"])


@cache
def _free_kinds() -> frozenset[str]:
    """Return the repairs that the manual lists as needing no consent."""
    page = (ROOT / "docs/consents.md").read_text(encoding="utf-8")
    table = page.split("<!-- generated: free -->")[1].split("<!-- end -->")[0]
    return frozenset(re.findall(r"/modules/(\w+)\.py", table))


def _plain(consent: str) -> str:
    """Return the name of a consent without its host or other value. That of repair.apply is its meaning."""
    name = consent.partition("@")[0]
    return name if name.startswith("repair.apply=") else name.partition("=")[0]


def _is_exception(difference: Difference, before: SiteState, kinds_of_steps: set[str]) -> bool:
    """Tell whether docs/safety.md allows it: swap that is turned off, and logs and caches of a full disk."""
    if difference.subject == "swap":
        return difference.what == "turned off" and "swap_off" in kinds_of_steps
    is_log = difference.subject == "file" and difference.name.startswith(_LOGS_AND_CACHES)
    return is_log and before.has_full_disk and "disk_space" in kinds_of_steps


def _is_named(difference: Difference, text: str) -> bool:
    if difference.pod and _ALL_PODS.search(text):
        return True
    return any(re.search(rf"(?<![\w./-]){re.escape(name)}(?![\w/-]|\.\w)", text) for name in _names(difference))


def _names(difference: Difference) -> Iterator[str]:
    """Yield the words by which an operator would know that the text is about this thing."""
    if difference.pod:
        yield difference.pod
        return
    yield difference.name
    path = PurePosixPath(difference.name)
    if difference.subject == "unit" or (difference.subject == "file" and "systemd" in path.parts):
        yield from (path.name, path.stem)
    elif difference.subject == "file" and path.parts[1] == "etc":
        yield from path.parts[2:-1][:1]  # the program whose configuration it is
    elif difference.subject == "file":
        yield from (str(directory) for directory in path.parents[:-2])
