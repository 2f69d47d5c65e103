"""Read what the last healthy run has seen, if a symptom has no cause, or a volume may have lost its mount."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from ..._diagnose.comparisons.traits import identity
from ..._diagnose.host.volumes import is_reporting, volumes_of
from ..._diagnose.inquiry import symptoms
from ..._inspect.comparisons.last_healthy import LastHealthy
from ...model import Cluster
from ..comparisons.kept_runs import read_healthy
from .read import ClusterRead, Known, Reader

__all__: list[str] = []


def _due(known: Known) -> list[str]:
    """Return the report directory. Only the verdict shows the differences, but every plan heeds the mounts."""
    directory, cluster = known.scope.settings.get("kuberevive_report_dir"), known.cluster
    if not directory or cluster.last_healthy is not None:
        return []
    if identity(cluster) and _has_waiting_volume(cluster):
        return [str(directory)]
    return [str(directory)] if known.scope.is_verdict and symptoms(known.diagnosis.findings, cluster) else []


def _has_waiting_volume(cluster: Cluster) -> bool:
    silent = (node for node in cluster.nodes if not is_reporting(node, cluster))
    return any(not volume.is_running for node in silent for volume in volumes_of(cluster, node.name))


def _read(work: Reader, known: Known, directories: Sequence[str]) -> LastHealthy:
    return read_healthy(Path(directories[0]).expanduser(), known.cluster)


ClusterRead("last_healthy", 94, "the last healthy run", _due, _read).register()
