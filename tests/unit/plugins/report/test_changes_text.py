"""The wording of what changed."""

from __future__ import annotations

import datetime as dt

import pytest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.changes_text import as_section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.node_ranges import NodeNames
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.what_changed import Happening, NodeChanges


@pytest.mark.parametrize(
    ("kinds", "said"),
    [
        ("file file reboot", ["m1: booted since then, at 2026-12-01 02:00"]),
        ("file reboot file", ["m1: booted between these changes, at 2026-12-01 01:00"]),
        ("reboot file file", []),
    ],
)
def test_a_boot_is_placed_among_the_changes(kinds, said):
    day = dt.datetime(2026, 12, 1, tzinfo=dt.timezone.utc)
    events = tuple(Happening(day.replace(hour=at), kind, f"/{at}", "") for at, kind in enumerate(kinds.split()))
    section = as_section([NodeChanges("m1", events, ())], NodeNames(["m1"]))
    assert [each.text for each in section.entries[1:]] == said
