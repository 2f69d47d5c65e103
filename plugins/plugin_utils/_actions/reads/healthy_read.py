"""Read what the last healthy run has seen, if a symptom has no cause."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from ..._diagnose.inquiry import symptoms
from ..._inspect.comparing.last_healthy import LastHealthy
from ..comparing.kept_runs import read_healthy
from .read import ClusterRead, Known, Reader

__all__: list[str] = []


def _due(known: Known) -> list[str]:
    """Return the report directory. Only the verdict shows the differences."""
    directory = known.scope.settings.get("kuberevive_report_dir")
    is_due = directory and known.scope.is_verdict and known.cluster.last_healthy is None
    return [str(directory)] if is_due and symptoms(known.judgement.findings, known.cluster) else []


def _read(work: Reader, known: Known, directories: Sequence[str]) -> LastHealthy:
    return read_healthy(Path(directories[0]).expanduser(), known.cluster)


ClusterRead("last_healthy", 94, "the last healthy run", _due, _read).register()
