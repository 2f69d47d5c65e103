"""Clusters as they are somewhere, and as no fixture of the lab is: nothing is wrong with them until something is."""

from __future__ import annotations

import pytest
from builders.diagnosed import diagnose
from builders.unusual import CASES, case

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan

each_kind = pytest.mark.parametrize(("name", "profile"), CASES, ids=lambda word: word)


@pytest.mark.slow
@each_kind
def test_an_unusual_cluster_has_no_finding_and_no_step_and_everything_vital_is_known(name: str, profile: str) -> None:
    one = case(name, profile)
    findings, outcomes = diagnose(one.healthy)
    assert [(f.id, f.summary, f.evidence) for f in findings] == []
    assert plan(one.healthy, findings) == ((), ())
    unknown = [o for o in outcomes if o.state == "could_not_tell"]
    assert [(o.code, o.host, o.why) for o in unknown if o.vital or o.code not in one.open] == []
    assert set(one.open) == {o.code for o in unknown}


@pytest.mark.slow
@each_kind
def test_what_breaks_in_an_unusual_cluster_is_found_where_it_is_and_nothing_else(name: str, profile: str) -> None:
    one = case(name, profile)
    findings, _ = diagnose(one.broken)
    assert sorted(f.id for f in findings) == sorted(one.found)
    assert sorted(s.id for s in plan(one.broken, findings)[0]) == sorted(one.steps)
