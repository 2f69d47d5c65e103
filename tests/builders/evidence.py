"""Write evidence archives, and judge them as the command does."""

from __future__ import annotations

import io
import json
import tarfile
from pathlib import Path

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.offline import report_of_archive
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.evidence_archive import fact_files

__all__ = ["FIXTURES", "FOLDER", "files_of", "findings_in", "keep_facts", "packed"]

_ROOT = Path(__file__).resolve().parents[2]
FIXTURES = Path(__file__).parents[1] / "fixtures" / "evidence"
FOLDER = "evidence-20270102T030405Z-0123abcd"


def findings_in(archive: Path) -> str:
    """One line for each finding of the archive, with its cause if it has one."""
    findings = report_of_archive(archive).diagnosis.findings
    return "".join(sorted({f"{f.id} <- {f.cause}\n" if f.cause else f"{f.id}\n" for f in findings}))


def keep_facts(archive: Path, kept: Path) -> None:
    """Copy the facts of an archive, without its logs, and without the place of this checkout."""
    with tarfile.open(archive) as given, tarfile.open(kept, "w:gz") as facts:
        for member in given:
            if member.isreg() and member.name.endswith(".json"):
                text = json.dumps(json.load(given.extractfile(member)), separators=(",", ":"))
                content = text.replace(str(_ROOT), "/checkout").encode()
                bare = tarfile.TarInfo(member.name)  # without the name of its owner
                bare.size = len(content)
                facts.addfile(bare, io.BytesIO(content))


def files_of(cluster, unread=()):
    """The files with the facts of that cluster, by their paths in an archive."""
    return {f"{FOLDER}/{name}": text for name, text in fact_files(cluster, unread)}


def packed(folder: Path, files) -> Path:
    """An archive of these files: a text for each name, or None for a TarInfo that stands alone."""
    path = folder / "evidence.tar.gz"
    with tarfile.open(path, "w:gz", compresslevel=1) as archive:
        for name, text in files.items():
            if text is None:
                archive.addfile(name)
            else:
                member = tarfile.TarInfo(name)
                member.size = len(content := text.encode())
                archive.addfile(member, io.BytesIO(content))
    return path
