"""Takes an upgrade back: puts kubeadm's backups of the manifests in place, and moves its prepared ones away."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from ..._inspect.text.manifests import ManifestUnreadable, image_of, pod_of
from ...model import Step
from ..primitives.put_file.node_files import read, read_bytes
from ..primitives.put_file.put_back import LostFile, PutBack, Text, put_back
from ..registry import Refuse
from ..step_report import StepResult
from ..work import StepRefused, Work
from .upgrade_undo_plan import SavedManifest, UndoArgs, refuse_without_keys

__all__ = ["apply"]


def apply(work: Work, step: Step[UndoArgs]) -> Iterator[StepResult]:
    """Restore one manifest after the other. Each component has started before the next one goes back."""
    files = [_file(saved, step.args["may_reset"]) for saved in step.args["manifests"]]
    yield from put_back(work, step, PutBack(files, asks_guards_first=True))
    if step.args["staged"]:
        yield work.outcome(work.pipe("file_away.sh", {"paths": step.args["staged"]}), step.title)


def _file(saved: SavedManifest, may_reset: str) -> LostFile:
    sh = {"component": saved["component"], "image": saved["new_image"], "may_run": saved["may_run"]}
    sh["may_reset"] = may_reset
    return LostFile(saved["path"], (partial(_backup, saved),), "upgraded", "static_pod", sh, is_secret=True)


def _backup(saved: SavedManifest, work: Work, file: LostFile) -> Text:
    """Return the text of kubeadm's backup. Refuse unless it is whole, has the old image, and keeps the Secrets."""
    source = saved["source"]
    text = read_bytes(work, source, "", secret=True).decode(errors="surrogateescape")
    if not text:
        raise StepRefused("no_backup", f"{source} is gone, or could not be read: that needs openssl")
    try:
        image = image_of(pod_of(text), saved["component"])
    except ManifestUnreadable as error:
        raise StepRefused("no_backup", f"{source} cannot be used, because {error}") from None
    if image != saved["old_image"]:
        raise StepRefused("no_backup", f"{source} does not have {saved['old_image']} any more: run again")
    try:
        refuse_without_keys(read(work, file.path, "", secret=True), text, source)
    except Refuse as no:
        raise StepRefused("encrypted", no.reason) from None
    return Text(text, source, "600")
