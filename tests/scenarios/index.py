"""Writes tests/stories/README.md: the scenarios by subject."""

from __future__ import annotations

import re
from collections import Counter

from scenarios.story import Story, all_stories
from scenarios.tier import release_tier

__all__ = ["scenario_index"]

_HEAD = """# Scenarios by subject

Each scenario is one file, whose keys [story.py](../scenarios/story.py) explains.
[testing.md](../../docs/development/testing.md#scenarios) says how to play one. *In* names the smallest of `make test`,
`make test-release` and `make test-all` that plays it. `make generated` writes this page.
"""
# The first word of a finding's code -> its subject.
_AREAS = {
    "host": "Hosts",
    "network": "The network",
    "runtime": "Container runtimes",
    "pki": "Certificates and keys",
    "kubelet": "Kubelets",
    "node": "Nodes and pods",
    "etcd": "etcd",
    "apiserver": "API servers",
    "rbac": "Roles and bindings",
    "controllers": "Controllers",
    "addon": "Add-ons",
    "site": "A site's own checks",
}
_HEALTHY, _INCIDENTS, _REBOOTS = "Healthy clusters", "Many faults at once", "The next boot"
_RENEWALS, _BACKUPS = "Renewals and scheduled jobs", "Backups and rebuilds"


def _subject(story: Story) -> str:
    """Return the scenario's special subject, or else the one that most of its root causes have."""
    areas = Counter(code.partition(".")[0] for code in sorted(story.codes))
    special = {
        _REBOOTS: story.next_boot,
        _RENEWALS: story.playbook == "renew-certificates" or story.unattended,
        _BACKUPS: story.backup is not None,
        _INCIDENTS: len(areas) > 3,
        _HEALTHY: not areas and not story.breaks,
    }
    if chosen := next((subject for subject, applies in special.items() if applies), ""):
        return chosen
    faults = (fault["fault"].partition(".")[0] for fault in story.breaks)
    named = (*(area for area, __ in areas.most_common()), *faults)
    return next((_AREAS[area] for area in named if area in _AREAS), _HEALTHY)


def _row(story: Story) -> str:
    usual = ("kubeadm", "pods", "")
    lab = (story.profile, story.topology, story.layout, story.control_plane, "virtual" if story.vm else "")
    tier = "test" if story.everyday else "release" if story.name in release_tier().played else "all"
    says = re.sub(r"([|<*_])", r"\\\1", re.split(r"(?<=\.) (?=[A-Z])", " ".join(story.says.split()))[0])
    parts = ", ".join(part for part in lab if part not in usual)
    return f"| [{story.name}]({story.name}.yml) | {says} | {parts} | {tier} |\n"


def scenario_index() -> str:
    """Return the page."""
    rows: dict[str, str] = dict.fromkeys((_HEALTHY, _INCIDENTS, *_AREAS.values(), _RENEWALS, _BACKUPS, _REBOOTS), "")
    for story in all_stories():
        rows[_subject(story)] += _row(story)
    table = "| scenario | what happens | lab | in |\n|---|---|---|---|\n"
    return _HEAD + "".join(f"\n## {subject}\n{table}{own}" for subject, own in rows.items() if own)
