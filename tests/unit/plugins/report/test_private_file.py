"""What a run writes on the controller is for its owner alone, and is there whole or not at all, and replaces no
file of somebody else."""

import os
import resource
import stat
from pathlib import Path

import pytest
from builders.captured import captured

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reporting import Report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

STORED = Path(__file__).resolve().parents[3] / "fixtures/stored"
OLD = (STORED / "0.1.0/report.json").read_text()


@pytest.mark.parametrize("before", ["nothing", "file", "link"])
def test_a_report_has_mode_600_whatever_was_there(tmp_path, before):
    path, other = tmp_path / "report.json", tmp_path / "other"
    other.write_text(OLD)
    other.chmod(0o644)
    if before != "nothing":
        (path.hardlink_to if before == "file" else path.symlink_to)(other)
    umask = os.umask(0)
    try:
        report.put(tmp_path, path.name, "new\r\n")
    finally:
        os.umask(umask)
    assert (stat.S_IMODE(path.lstat().st_mode), path.read_bytes(), other.read_text()) == (0o600, b"new\r\n", OLD)


@pytest.mark.parametrize("size", [2000, 2_000_000], ids=["when it is closed", "while it is written"])
def test_a_report_that_does_not_fit_leaves_the_old_one_and_nothing_else(tmp_path, size):
    report.put(tmp_path, "report.json", OLD)
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (1000, limits[1]))
    try:
        with pytest.raises(OSError, match="too large"):
            report.put(tmp_path, "report.json", "x" * size)
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, limits)
    assert {path.name: path.read_text() for path in tmp_path.iterdir()} == {"report.json": OLD}


def save_report(directory, run="20270101T000000Z-0123abcd"):
    cluster = captured("current", "healthy")
    Report(diagnosed(cluster), cluster, "diagnosis", run).save(directory)


@pytest.mark.parametrize(
    "name", ["report.md", "report.html", "report.json", "certificates.json", "certificates.csv", "backup.json"]
)
def test_the_file_of_somebody_else_is_kept(tmp_path, name):
    theirs = '{"title": "What Kuberevive did in run 20270101T000000Z-0123abcd"}'
    (tmp_path / name).write_text(theirs)
    for text in ("first", "second"):
        written = Path(report.put(tmp_path, name, text))
        assert written == tmp_path / f"kuberevive-{name}"
        assert written.read_text().startswith(text)
    assert (tmp_path / name).read_text() == theirs


def test_a_directory_with_the_name_of_a_report_is_kept(tmp_path):
    (tmp_path / "report.html").mkdir()
    save_report(tmp_path)
    assert sorted(os.listdir(tmp_path)) == ["kuberevive-report.html", "report.html", "report.json", "report.md"]


@pytest.mark.parametrize("edit", ["{}The UPS had failed.", "# Postmortem\n{}"])
def test_a_report_that_somebody_has_edited_is_kept(tmp_path, edit):
    save_report(tmp_path)
    edited = edit.format((tmp_path / "report.md").read_text())
    (tmp_path / "report.md").write_text(edited)
    save_report(tmp_path)
    assert (tmp_path / "report.md").read_text() == edited


@pytest.mark.parametrize(
    "change",
    [bytes, lambda old: b"", lambda old: bytes(len(old)), lambda old: old.partition(b"<!-- kuberevive ")[0]],
    ids=["as written", "emptied by a power cut", "zeroed by a power cut", "of a release without checksums"],
)
def test_our_own_reports_are_replaced(tmp_path, change):
    save_report(tmp_path)
    for path in tmp_path.iterdir():
        path.write_bytes(change(path.read_bytes()))
    save_report(tmp_path, "20270202T000000Z-0123abcd")
    assert sorted(os.listdir(tmp_path)) == ["report.html", "report.json", "report.md"]
    assert all("20270202T000000Z" in path.read_text() for path in tmp_path.iterdir())


@pytest.mark.parametrize("stored", sorted([*STORED.glob("*/report.json"), *STORED.glob("*/certificates.json")]))
def test_the_reports_of_earlier_releases_are_replaced(tmp_path, stored):
    (tmp_path / stored.name).write_bytes(stored.read_bytes())
    assert report.put(tmp_path, stored.name, "new") == str(tmp_path / stored.name)


def test_the_unfinished_file_of_a_killed_run_is_removed(tmp_path):
    abandoned, recent = (tmp_path / f".kuberevive-{name}.part" for name in ("abandoned", "recent"))
    for path in (abandoned, recent):
        path.touch()
    os.utime(abandoned, (0, 0))
    report.put(tmp_path, "report.json", "new")
    assert sorted(os.listdir(tmp_path)) == [recent.name, "report.json"]
