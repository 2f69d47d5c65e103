"""What the general means make of recorded outages, with every check and rule that names a cause switched off."""

from __future__ import annotations

import re
from dataclasses import replace
from functools import cache
from pathlib import Path

import pytest
import yaml

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose import engine, inquiry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.clues import SYMPTOM_CODES
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import no_cause
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.node_ranges import NodeNames
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.evidence_archive import read_archive
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Diagnosis

FIXTURES = Path(__file__).parents[3] / "fixtures" / "unexplained"
CASES = yaml.safe_load((FIXTURES / "cases.yml").read_text(encoding="utf-8"))
OUTAGES = {name: case["decisive"] for name, case in CASES.items() if "decisive" in case}


@cache
def recorded(name):
    return read_archive(FIXTURES / f"{name}.tar.gz").cluster


def screen_without_rules(name):
    """Return the screen of a diagnosis that only knows the symptoms, without their summaries, which rules write."""
    cluster = recorded(name)
    with pytest.MonkeyPatch.context() as patch:
        engine.load()
        patch.setattr(engine, "CHECKS", [check for check in engine.CHECKS if SYMPTOM_CODES & {*check.codes}])
        patch.setattr(engine, "with_hops", lambda findings, cluster: findings)
        patch.setattr(inquiry, "_names_cause", lambda finding, cluster: False)
        findings, outcomes = engine.diagnose(replace(cluster))
        known = {finding.id for finding in findings if finding.code in SYMPTOM_CODES}
        symptoms = tuple(
            replace(finding, summary="it fails", own_summary="", cause=finding.cause if finding.cause in known else "")
            for finding in findings
            if finding.id in known
        )
        found = inquiry.inquiry(Diagnosis(symptoms, (), (), (), outcomes), replace(cluster))
    names = NodeNames(node.name for node in cluster.hosts)
    lines = no_cause.as_screen(no_cause.described(found, names, "evidence.tar.gz"), 80) if found else []
    return "\n".join(line.text for line in lines)


def test_every_recorded_case_counts():
    assert sorted(path.name.removesuffix(".tar.gz") for path in FIXTURES.glob("*.tar.gz")) == sorted(CASES)


def test_the_screen_has_the_decisive_line_or_the_faulty_part_in_four_of_five_outages():
    screens = {name: screen_without_rules(name) for name in OUTAGES}
    missed = {name: text for name, text in screens.items() if not re.search(OUTAGES[name], " ".join(text.split()))}
    assert len(missed) <= len(OUTAGES) / 5, "\n".join(f"== {name}{text}" for name, text in missed.items())


@pytest.mark.parametrize("name", sorted(CASES.keys() - OUTAGES.keys()))
def test_a_healthy_cluster_gets_no_finding_and_no_log_is_read(name):
    diagnosis = diagnosed(cluster := recorded(name))
    assert (diagnosis.findings, inquiry.logs_to_read(diagnosis, cluster)) == ((), {})
    assert screen_without_rules(name) == ""


def test_an_unrelated_edit_of_the_runtime_is_not_offered_back():
    diagnosis = diagnosed(recorded("hook-fails"))
    assert [finding.code for finding in diagnosis.findings if finding.edited] == ["kubelet.pods_stuck"]
    assert (diagnosis.steps, diagnosis.refusals) == ((), ())
