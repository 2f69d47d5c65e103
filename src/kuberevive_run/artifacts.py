"""Creates the directory for the artifacts of a run, and removes those of old runs."""

from __future__ import annotations

import os
import re
import shutil
from contextlib import suppress
from datetime import datetime, timezone
from pathlib import Path

from kuberevive_run.history import surplus

__all__ = ["create", "prune"]

_NAME = re.compile(r"\d{8}T\d{6}\.\d{6}Z")
# What ansible-runner and the playbooks write into the directory of a run.
_CONTENT = {"command", "fact_cache", "job_events", "rc", "report", "ssh_key_data", "status", "stderr", "stdout"}


def create(parent: Path, started: float) -> Path:
    """Create the directory of a run, with the folder for its reports, and return it."""
    directory = parent / datetime.fromtimestamp(started, timezone.utc).strftime("%Y%m%dT%H%M%S.%fZ")
    (directory / "report").mkdir(mode=0o700, parents=True)
    return directory


def prune(current: Path, keep: int) -> None:
    """Remove the directories of old runs. One to which somebody has added a file stays whole."""
    for directory in surplus(current, _NAME, keep):
        with suppress(OSError):  # no reason not to run the job
            if set(os.listdir(directory)) <= _CONTENT:
                shutil.rmtree(directory)
