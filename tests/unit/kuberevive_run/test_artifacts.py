"""A job removes only the artifacts of its own earlier runs, whatever the clock says."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from builders.job_place import Place

from kuberevive_run.artifacts import create, prune, scratch

AHEAD = 4102444800  # the year 2100


def directory_with(path: Path, *names: str) -> Path:
    path.mkdir(parents=True)
    for name in names:
        (path / name).write_text("text")
    os.utime(path, (AHEAD, AHEAD))
    return path


@pytest.mark.slow
def test_a_job_runs_after_the_clock_went_back_and_keeps_the_files_of_others(place: Place) -> None:
    place.cluster("prod")
    place.jobs(keep=2)
    artifacts = place.path / "state/runs/renew/prod/artifacts"
    (place.path / "state").mkdir(mode=0o700)
    annotated = directory_with(artifacts / "21000101T000000.000000Z", "stdout", "postmortem.md")
    older = directory_with(artifacts / "21000102T000000.000000Z", "stdout", "rc")
    newer = directory_with(artifacts / "21000103T000000.000000Z", "stdout", "rc")
    notes = directory_with(artifacts / "incident-keep", "stdout")
    (artifacts / "copy.log").touch()
    (artifacts / "20200101T000000.000000Z").symlink_to(notes)
    of_others = {annotated.name, notes.name, "copy.log", "20200101T000000.000000Z"}

    assert place.run()[0] == 0
    first = Path(place.result("prod")["artifacts"])
    assert set(os.listdir(artifacts)) == {*of_others, newer.name, first.name}
    assert not older.exists()
    assert (annotated / "stdout").exists()
    assert (notes / "stdout").exists()

    assert place.run()[0] == 0
    second = Path(place.result("prod")["artifacts"])
    assert set(os.listdir(artifacts)) == {*of_others, first.name, second.name}


def test_a_run_with_notes_beside_its_reports_stays_whole(tmp_path: Path) -> None:
    annotated, plain, current = (create(tmp_path, started) for started in (1, 2, 3))
    for run in (annotated, plain):
        (run / "report/report.md").touch()
        os.utime(run / "report/report.md", (1, 1))
        (run / "status").touch()
        os.utime(run / "status", (2, 2))
    (annotated / "report/postmortem.md").touch()
    prune(current, 1)
    assert set(tmp_path.iterdir()) == {annotated, current}


def test_a_check_removes_what_a_killed_one_has_left(tmp_path: Path) -> None:
    left, running, foreign = (tmp_path / f".check-{name}" for name in ("abcd1234", "efgh5678", "list2027"))
    for path in (left / "artifacts/check", running / "artifacts/check", foreign):
        path.mkdir(parents=True)
    for path in (left, foreign):
        os.utime(path, (0, 0))
    with scratch(tmp_path):
        pass
    assert set(tmp_path.iterdir()) == {running, foreign}
