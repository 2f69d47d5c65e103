"""The recording of a scenario: the facts of its broken cluster, and beside them what the product makes of those.

python -m scenarios.recording writes each NAME.txt again, from today's code.
"""

from __future__ import annotations

import json
import os
from collections.abc import Iterable, Iterator
from dataclasses import replace
from hashlib import sha256
from pathlib import Path
from unittest.mock import patch

from builders.evidence import keep_facts

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.offline import report_of_archive
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reporting import Report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.phases import RECOVERY
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.forecast import before_run
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Diagnosis, Finding
from scenarios.story import ROOT, Story, all_stories, only_records, plays_all
from scenarios.tier import release_tier

__all__ = [
    "RECORDINGS",
    "described",
    "expected_of",
    "facts_of",
    "is_kept_recorded",
    "is_recorded_now",
    "save_recording",
]

RECORDINGS = ROOT / "tests" / "recordings"
_LONGEST_VALUE = 200


def facts_of(story: Story) -> Path:
    """Return the archive with the facts of the broken cluster."""
    return RECORDINGS / f"{story.name}.tar.gz"


def expected_of(story: Story) -> Path:
    """Return the file with the findings, the plan and the first screen that the facts must give."""
    return RECORDINGS / f"{story.name}.txt"


def is_kept_recorded(story: Story) -> bool:
    """Return whether make record plays the scenario: it has a recording, or is quick and often played."""
    is_quick = story.profile in ("v1.31", "legacy") and not story.vm
    is_usual = story.everyday or story.name in release_tier().played
    return facts_of(story).exists() or (is_quick and is_usual and not story.must_fail)


def is_recorded_now(story: Story) -> bool:
    """Return whether this play writes the recording. make test writes none, so that it leaves the checkout alone."""
    return (plays_all() or only_records()) and not story.must_fail


def save_recording(story: Story, archive: Path) -> None:
    """Keep the facts of an evidence archive, and what today's code makes of them."""
    keep_facts(archive, facts_of(story))
    _save_expected(story)


def _save_expected(story: Story) -> None:
    expected_of(story).write_text(described(report_of_archive(facts_of(story))), encoding="utf-8")


def described(report: Report) -> str:
    """Return the findings with their causes, the plan and the first screen. Each line stands alone in a diff."""
    diagnosis, cluster = report.diagnosis, report.cluster
    sections: dict[str, Iterable[str]] = {
        "Findings": map(_finding, diagnosis.findings),
        "Could not tell": (f"{each.code}@{each.host}" for each in diagnosis.unknown),
        "Plan": _plan(diagnosis),
    }
    if cluster.allow or cluster.bound:
        unasked = replace(cluster, allow=frozenset(), bound={})
        sections["Plan without the consents of the scenario"] = _plan(before_run(diagnosed(unasked), unasked))
    with patch.dict(os.environ, COLUMNS="120"):
        screen = report.text(None, full=False).strip("\n").splitlines()
    sections["First screen"] = [line for line in screen if not line.startswith("Manual: ")]  # a path of this machine
    sections["What the findings say"] = _summaries(diagnosis.findings)
    sections["The steps with all consents, as --check predicts them"] = _predicted_steps(cluster)
    lines = (line for title, own in sections.items() for line in (f"## {title}", *own, ""))
    return "\n".join(line.rstrip() for line in lines)


def _finding(finding: Finding) -> str:
    line = f"{finding.severity} {finding.id}"
    if finding.cause:
        line += f" <- {finding.cause}"
    if finding.repair:
        line += f", repaired by {finding.repair}"
    return line


def _summaries(findings: Iterable[Finding]) -> Iterator[str]:
    for finding in findings:
        yield f"{finding.id}: {finding.summary}"
        yield from (f"    {line}" for line in finding.evidence)


def _predicted_steps(cluster: Cluster) -> Iterator[str]:
    """Yield the steps of each phase with the arguments of their scripts, and then the findings that would be left."""
    diagnosis = diagnosed(cluster)
    for turn in RECOVERY:
        asked = {name for refusal in diagnosis.refusals for name in refusal.consent.split()}
        if not asked <= cluster.allow:
            cluster = replace(cluster, allow=cluster.allow | asked)
            diagnosis = diagnosed(cluster)
        steps = [step for step in diagnosis.steps if step.phase == turn.phase]
        for step in steps:
            yield f"{step.id}: {step.title}"
            yield from (f"    {name}: {_shortened(value)}" for name, value in sorted(step.args.items()) if value)
        if steps:
            cluster = predict(cluster, steps)
            diagnosis = diagnosed(cluster)
    yield from (f"left: {finding.id}" for finding in diagnosis.findings)


def _shortened(value: object) -> str:
    """Return the value as JSON. A long one is cut, and ends with a digest of the whole."""
    text = json.dumps(value, sort_keys=True)
    if len(text) <= _LONGEST_VALUE:
        return text
    return f"{text[:_LONGEST_VALUE]}… {sha256(text.encode()).hexdigest()[:8]}"


def _plan(diagnosis: Diagnosis) -> Iterator[str]:
    for step in diagnosis.steps:
        consent = f", with consent {step.consent}" if step.consent else ""
        yield f"{step.kind}@{step.host} for {' '.join(step.codes)}{consent}: {step.title}"
    for state, refusals in (("refused", diagnosis.refusals), ("undecided", diagnosis.undecided)):
        for refusal in refusals:
            consent = f", needs consent {refusal.consent}" if refusal.consent else ""
            yield f"{state} {refusal.kind}@{refusal.host} for {' '.join(refusal.codes)}{consent}: {refusal.reason}"
            yield from (f"    {line}" for line in refusal.diff)


if __name__ == "__main__":
    for each in all_stories():
        if facts_of(each).exists():
            _save_expected(each)
