"""Jobs files, results and reports that the releases have really written (tests/fixtures/stored) open whole."""

from __future__ import annotations

import json
import re
import shutil
from pathlib import Path

import pytest
from builders.job_place import read_metrics

from ansible_collections.kuberevive.cluster.plugins.filter.findings import findings
from kuberevive_run import jobs, main, reports
from kuberevive_run.outcome import Result

STORED = Path(__file__).resolve().parents[2] / "fixtures" / "stored"
pytestmark = pytest.mark.parametrize("stored", sorted(p for p in STORED.iterdir() if p.is_dir()), ids=lambda p: p.name)


def test_the_jobs_file(stored: Path) -> None:
    settings, job = jobs.parse(jobs.read(stored / "jobs.yml"), Path("/etc/kuberevive/jobs.yml"), "renew")
    assert (settings.state_dir, settings.min_free_mb) == (Path("/var/lib/kuberevive-run"), 500)
    assert (job.playbook, job.parallel, job.time_limit, job.keep) == (
        "kuberevive.cluster.renew_certificates",
        2,
        3600,
        5,
    )
    assert job.notify == jobs.Notify(("logger", "-t", "kuberevive"), ("timeout", "failed"))


def test_the_reports(stored: Path) -> None:
    kept = json.loads((stored / "diagnose@prod.json").read_text(encoding="utf-8"))["report"]
    report = reports.read(stored, kept["seen_at"])
    assert report is not None
    assert report == reports.from_plain(kept)
    assert (report.unreadable, len(report.certificates)) == ((), len(kept["certificates"]))
    assert "/etc/kubernetes/pki/apiserver.crt" in {each.path for each in report.certificates}
    whole = json.loads((stored / "report.json").read_text(encoding="utf-8"))
    assert [each["host"] for each in findings(whole, "host.swap_on")] == ["w1"]


def test_a_job_that_is_locked_out_exports_all_that_the_release_knew(stored: Path, tmp_path: Path) -> None:
    (tmp_path / "results").mkdir()
    shutil.copy(stored / "diagnose@prod.json", tmp_path / "results")
    run = main._Run("diagnose", 0, tmp_path, jobs.Settings(tmp_path, tmp_path, 0, None))
    run.finished(Result("diagnose", "prod", "locked", "another job has it", 1.0, 2.0))
    name = "kuberevive-diagnose@prod.prom"
    # A series with the label alias_of only repeated another one under a former finding code.
    texts = (
        re.sub(r".*alias_of=.*\n", "", (folder / name).read_text(encoding="utf-8")) for folder in (stored, tmp_path)
    )
    before, now = map(read_metrics, texts)
    assert set(before) <= set(now)
    assert {series for series, value in before.items() if now[series] != value} == {
        "kuberevive_job_duration_seconds",
        "kuberevive_job_last_end_timestamp_seconds",
        "kuberevive_job_outcome broken",
        "kuberevive_job_outcome locked",
    }
