"""A job removes only the artifacts of its own earlier runs, whatever the clock says."""

from __future__ import annotations

import os
from pathlib import Path

from builders.job_place import Place

AHEAD = 4102444800  # the year 2100


def directory_with(path: Path, *names: str) -> Path:
    path.mkdir(parents=True)
    for name in names:
        (path / name).write_text("text")
    os.utime(path, (AHEAD, AHEAD))
    return path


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
