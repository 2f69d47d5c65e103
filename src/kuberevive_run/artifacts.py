"""Creates the directory for the artifacts of a run, and removes those of old runs."""

from __future__ import annotations

import os
import re
import shutil
import tempfile
import time
from contextlib import suppress
from datetime import datetime, timezone
from pathlib import Path

from kuberevive_run.history import surplus

__all__ = ["create", "prune", "scratch"]

_NAME = re.compile(r"\d{8}T\d{6}\.\d{6}Z")
# What ansible-runner and the playbooks write into the directory of a run.
_CONTENT = {"command", "fact_cache", "job_events", "rc", "report", "ssh_key_data", "status", "stderr", "stdout"}
_ABANDONED = 86400  # seconds, after which the directory of a check counts as left by a killed job


def create(parent: Path, started: float) -> Path:
    """Create the directory of a run, with the folder for its reports, and return it."""
    directory = parent / datetime.fromtimestamp(started, timezone.utc).strftime("%Y%m%dT%H%M%S.%fZ")
    (directory / "report").mkdir(mode=0o700, parents=True)
    return directory


def scratch(parent: Path) -> tempfile.TemporaryDirectory[str]:
    """Return a temporary directory for the artifacts of a check, and remove those that killed jobs have left."""
    for path in parent.glob(f".check-{'?' * 8}"):
        with suppress(OSError):  # another job was faster
            if (path / "artifacts/check").is_dir() and time.time() - path.stat().st_mtime > _ABANDONED:
                shutil.rmtree(path)
    return tempfile.TemporaryDirectory(prefix=".check-", dir=parent)


def prune(current: Path, keep: int) -> None:
    """Remove the directories of old runs. One to which somebody has added a file stays whole."""
    for directory in surplus(current, _NAME, keep):
        with suppress(OSError):  # no reason not to run the job
            if set(os.listdir(directory)) <= _CONTENT and not _has_later_report(directory):
                shutil.rmtree(directory)


def _has_later_report(directory: Path) -> bool:
    """Tell whether a report was added or edited after the run. A site's playbook may give its reports any name."""
    status = directory / "status"  # ansible-runner writes it when the playbook has ended
    return status.exists() and any(
        path.lstat().st_mtime > status.stat().st_mtime for path in directory.glob("report/*")
    )
