"""The broken cluster, before any repair: what diagnose and --check say of it, and that both leave it as it is."""

from __future__ import annotations

import json
from dataclasses import dataclass

import pytest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.offline import report_of_archive
from scenarios.nodes import ask, digest, node_address
from scenarios.recording import is_recorded_now, save_recording
from scenarios.runs import Run, play
from scenarios.story import Story


@dataclass(frozen=True)
class Inspected:
    """One run that may not change anything, and the nodes after it."""

    run: Run
    after: dict[str, list[str]]


@pytest.fixture(scope="module")
def broken(story: Story) -> dict[str, list[str]]:
    """The nodes as the operator finds them."""
    found: dict[str, list[str]] = json.loads((story.out / "broken.json").read_text(encoding="utf-8"))
    return found


@pytest.fixture(scope="module")
def diagnosis(story: Story, broken: dict[str, list[str]]) -> Inspected:
    """What diagnose says."""
    options = ["--tags", "canary"] if story.canary == "diagnosis" else []
    if is_recorded_now(story):
        options += ["-e", "kuberevive_save_evidence=true"]
    return Inspected(play(story, "diagnose", "diagnose", *options), digest(story))


@pytest.fixture(scope="module")
def check(story: Story, diagnosis: Inspected) -> Inspected:
    """What the repair says with --check."""
    return Inspected(play(story, story.playbook, "check", "--check", "--diff"), digest(story))


def test_the_nodes_are_the_labs(story: Story, broken: dict[str, list[str]]) -> None:
    assert sorted(broken) == sorted(story.on)
    assert all(len(lines) > 100 for lines in broken.values())
    # By address: one that came back as a clone has another machine's name.
    assert {
        name: node_address(story, name) in ask(story, name, "hostname -I").split() for name in story.on
    } == dict.fromkeys(story.on, True)


@pytest.mark.recorded
def test_diagnosis_finds_the_root_causes_and_no_other(story: Story, diagnosis: Inspected) -> None:
    print(diagnosis.run.text)
    findings = story.placed(diagnosis.run.findings)
    assert {f for f in findings if f in story.finds or not story.may_follow(f[0])} == story.finds


@pytest.mark.recorded
def test_every_consequence_names_its_cause(story: Story, diagnosis: Inspected) -> None:
    findings = diagnosis.run.report["findings"]
    ids = {f"{f['code']}@{f['host']}" for f in findings}
    roots = story.placed((f["code"], f["host"]) for f in findings if not f["cause"])
    print(diagnosis.run.text)
    assert roots == story.finds
    assert [f for f in findings if f["cause"] and f["cause"] not in ids] == []


@pytest.mark.recorded
@pytest.mark.only.with_args(is_recorded_now)
def test_the_saved_facts_give_the_same_findings(
    request: pytest.FixtureRequest, story: Story, diagnosis: Inspected
) -> None:
    """If so, they become the scenario's recording."""
    (archive,) = diagnosis.run.log.parent.glob("evidence-*.tar.gz")
    replayed = report_of_archive(archive).diagnosis.findings
    assert {(each.code, each.host) for each in replayed} == diagnosis.run.findings
    if not request.session.testsfailed:
        save_recording(story, archive)


@pytest.mark.only.with_args(lambda story: not story.finds)
def test_a_healthy_cluster_has_nothing_unknown(diagnosis: Inspected) -> None:
    assert diagnosis.run.report["could_not_tell"] == [], diagnosis.run.text


def test_exit_code_of_the_diagnosis(diagnosis: Inspected) -> None:
    critical = [f["code"] for f in diagnosis.run.report["findings"] if f["severity"] == "critical"]
    assert diagnosis.run.rc == (2 if critical else 0), diagnosis.run.text


def test_every_finding_has_evidence(diagnosis: Inspected) -> None:
    bare = [f["code"] for f in diagnosis.run.report["findings"] if not f["summary"] or not f["evidence"]]
    assert bare == [], diagnosis.run.text


@pytest.mark.only.with_args(lambda story: story.evidence)
def test_the_evidence_has_the_reason(story: Story, diagnosis: Inspected) -> None:
    for code, words in story.evidence.items():
        texts = ["\n".join(f["evidence"]) for f in diagnosis.run.report["findings"] if f["code"] == code]
        assert {words in text for text in texts} == {True}, (code, texts)


def test_diagnosis_changes_nothing(story: Story, broken: dict[str, list[str]], diagnosis: Inspected) -> None:
    assert diagnosis.run.changed == 0
    for name in story.on:
        assert diagnosis.after[name] == broken[name], name


def test_check_predicts_the_repairs(story: Story, check: Inspected) -> None:
    print(check.run.text)
    assert check.run.report
    would = check.run.steps("would")
    assert story.steps - story.placed(would) == set()
    assert story.needless(would) == []


def test_exit_code_of_check(story: Story, check: Inspected) -> None:
    assert check.run.rc == (2 if story.steps or story.ends != "healthy" else 0), check.run.text


def test_check_writes_nothing(story: Story, diagnosis: Inspected, check: Inspected) -> None:
    for name in story.on:
        assert check.after[name] == diagnosis.after[name], name
