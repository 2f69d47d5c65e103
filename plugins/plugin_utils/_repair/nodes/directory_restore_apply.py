"""Writes the manifests of a master that has lost /etc/kubernetes."""

from __future__ import annotations

import base64
from collections.abc import Iterator

from ..._inspect.etcd.etcd import wal_of
from ...model import Step
from ..step_report import Part
from ..transfer.archived import archived_manifest
from ..work import Work
from .directory_restore_plan import DirectoryArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[DirectoryArgs]) -> Iterator[Part]:
    """Write each manifest in the order of the plan. One without a text comes from the backup."""
    for each in step.args["manifests"]:
        content = each["text"].encode() or archived_manifest(work, each["path"])
        text, packed = content.decode(errors="replace"), base64.b64encode(content).decode()
        wal = wal_of(text) if "--initial-advertise-peer-urls" in text else ""
        args = {"path": each["path"], "content": packed, "wal": wal, "peer": step.args["source"]}
        yield work.outcome(work.pipe("manifest_restore.sh", {**args, "size": 0, "guessed": True}), step.title)
