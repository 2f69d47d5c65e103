"""Save what a run knows for an evidence archive, and judge such an archive without its cluster."""

from __future__ import annotations

import tempfile
from collections.abc import Iterator, Sequence
from dataclasses import fields, replace
from pathlib import Path
from typing import Any

from .._run.evidence_archive import Archive, fact_files, read_archive
from .._run.rerun import DEFAULT
from .._run.store import RunStore
from ..model import Cluster, Diagnosis, Outcome
from .evaluate import evaluate, last_shown, with_unread
from .reads.read import READS, Known, NodeRead, Read, Reader, Scope
from .reporting import Report, completed

__all__ = ["facts_to_save", "report_of_archive"]


def facts_to_save(work: Reader, store: RunStore, scope: Scope) -> dict[str, str]:
    """Return the files with the facts behind the run's last report. Without such a report, make a diagnosis first."""
    if (known := last_shown(store, scope)) is None:
        evaluate(work, scope)
        known = last_shown(store, scope) or Known(store, scope)
    made = {*store.facts(), *known.own}
    unread = {read.field for read in READS if read.field not in made and any(True for __ in read.due(known))}
    return dict(fact_files(known.observed, unread))


def report_of_archive(path: Path, again: Sequence[str] = DEFAULT) -> Report:
    """Return the diagnosis of the archive's facts, as of their time. Raises ArchiveError.

    `again` is the command that the report suggests for the repair.
    """
    archive = read_archive(path)
    cluster = archive.cluster
    inside = [node.name for node in cluster.hosts if not node.outside]
    own = {field.name: getattr(cluster, field.name) for field in fields(Cluster)}
    with tempfile.TemporaryDirectory() as empty:
        known = Known(RunStore(Path(empty)), Scope("diagnosis", {}, {}), own)
        left = list(_never_made(archive, known))
        diagnosis = with_unread(known.diagnosis, known.cluster, left, "the archive was saved without that")
    diagnosis = completed(_with_lacking(diagnosis, archive), known.cluster, "diagnosis", inside)
    return Report(diagnosis, known.cluster, "diagnosis", archive.run_id, again, inside)


def _never_made(archive: Archive, known: Known) -> Iterator[tuple[Read[Any], Any]]:
    """Yield each read that is due and has left nothing in the archive, with its item."""
    for read in READS:
        if isinstance(read, NodeRead):
            items = (item for item in read.due(known) if getattr(known.cluster.node(item[0]), read.field) is None)
            yield from ((read, item) for item in items)
        elif read.field not in archive.stored:
            yield from ((read, item) for item in read.due(known))


def _with_lacking(diagnosis: Diagnosis, archive: Archive) -> Diagnosis:
    """Add "could not tell" for each host of which checks read facts that are newer than the archive."""
    why = "an earlier version of Kuberevive has saved the archive, without some facts that this version reads"
    vital = "the checks of these facts may be wrong"
    outcomes = [Outcome("read.facts", host, "could_not_tell", why, vital, has_run=False) for host in archive.lacking]
    return replace(diagnosis, unknown=(*diagnosis.unknown, *outcomes), outcomes=(*diagnosis.outcomes, *outcomes))
