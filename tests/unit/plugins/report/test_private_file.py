"""What a run writes on the controller is for its owner alone, and is there whole or not at all."""

import os
import resource
import stat

import pytest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import report


@pytest.mark.parametrize("before", ["nothing", "file", "link"])
def test_a_report_has_mode_600_whatever_was_there(tmp_path, before):
    path, other = tmp_path / "report.json", tmp_path / "other"
    other.write_text("old")
    other.chmod(0o644)
    if before != "nothing":
        (path.hardlink_to if before == "file" else path.symlink_to)(other)
    umask = os.umask(0)
    try:
        report.put(tmp_path, path.name, "new\r\n")
    finally:
        os.umask(umask)
    assert (stat.S_IMODE(path.lstat().st_mode), path.read_bytes(), other.read_text()) == (0o600, b"new\r\n", "old")


@pytest.mark.parametrize("size", [2000, 2_000_000], ids=["when it is closed", "while it is written"])
def test_a_report_that_does_not_fit_leaves_the_old_one_and_nothing_else(tmp_path, size):
    report.put(tmp_path, "report.json", "old")
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (1000, limits[1]))
    try:
        with pytest.raises(OSError, match="too large"):
            report.put(tmp_path, "report.json", "x" * size)
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, limits)
    assert {path.name: path.read_text() for path in tmp_path.iterdir()} == {"report.json": "old"}
