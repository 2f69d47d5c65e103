"""The primitive "put a file": finds the content of each lost file in its sources, and has file_put.sh write it.

The old file is saved in the run directory, so rollback.yml can undo the step from the node's journal.
"""

from __future__ import annotations

import base64
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Literal

from ...._inspect.backup import BACKUP
from ....model import Step
from ...guards.data_version import need_fitting_version
from ...registry import Refuse
from ...step_report import StepResult
from ...work import StepRefused, Work
from .named import need_named
from .node_files import Source, no_source, read, transfer

__all__ = ["Content", "Find", "LostFile", "PutBack", "Text", "put", "put_back"]


@dataclass(frozen=True)
class Text:
    """The content of a small file, in memory."""

    # Bytes that are not UTF-8 are escaped as surrogates.
    text: str = field(repr=False)
    # Ends the sentence "restored PATH from …".
    origin: str
    # For a file that does not exist. Otherwise the file keeps its mode and owner.
    mode: str = "644"
    # The node whose file this was. What the text names and that node has, this node must have, too.
    peer: str = ""
    # Arguments of the guard that follow from the text.
    sh: Mapping[str, object] = field(default_factory=dict)


@dataclass(frozen=True)
class LostFile:
    """A file to put back."""

    path: str
    # The first source that has the file counts.
    sources: Sequence[Find] = ()
    # A function kr_guard_… of put_guards.sh.
    guard: Literal["", "cut", "differs", "kubeconfig", "kubelet_config", "kubelet_flags", "manifest", "upgraded"] = ""
    # What reads the file, and is stopped or restarted for it: see file_put.sh. systemd is reloaded for a unit.
    reader: Literal["", "kubelet", "runtime", "static_pod"] = ""
    # The arguments of the guard and of the restart.
    sh: Mapping[str, object] = field(default_factory=dict)
    # The file is encrypted on its way between the nodes, and is no more readable than its source.
    is_secret: bool = False
    # For a static pod: the result of oldest_versions.
    oldest: Mapping[str, str] = field(default_factory=dict)


Content = Text | Source
# A source. Returns None if it lacks the file, and raises Refuse or StepRefused if no later source may be used.
Find = Callable[[Work, LostFile], Content | None]
_Write = Callable[[Work, Step, LostFile, Content], StepResult]


def _nothing(work: Work) -> Iterable[StepResult]:
    return ()


@dataclass(frozen=True)
class PutBack:
    """What one step puts back."""

    files: Sequence[LostFile]
    # Runs when the sources are found, and before the first file is written.
    before: Callable[[Work], Iterable[StepResult]] = _nothing
    after: Callable[[Work], Iterable[StepResult]] = _nothing
    # The files are independent: one that is refused does not hold up the others.
    is_partial: bool = False
    # The files belong together: none is written unless the guards of all agree. Only for sources that give a Text.
    asks_guards_first: bool = False


def put_back(work: Work, step: Step, job: PutBack, write: _Write | None = None) -> Iterator[StepResult]:
    """Find the content of all files, and then write them in their order, by default with `put`."""
    write = write or put
    refusals: list[StepRefused] = []
    found: list[tuple[LostFile, Content]] = []

    def note(refusal: StepRefused) -> None:
        if not job.is_partial:
            raise refusal
        refusals.append(refusal)

    coming = [file.path for file in job.files]
    for file in job.files:
        try:
            found.append((file, _content(work, file, coming)))
        except StepRefused as refusal:
            note(refusal)
    if job.asks_guards_first:
        for file, content in found:
            yield put(work, step, replace(file, sh={**file.sh, "precheck": True}), content)
    yield from job.before(work)
    for file, content in found:
        try:
            yield write(work, step, file, content)
        except StepRefused as refusal:
            note(refusal)
    if refusals:
        raise StepRefused(refusals[0].code, "; ".join(map(str, refusals)), refusals[0].consent)
    yield from job.after(work)


def _first(work: Work, file: LostFile) -> Content:
    """Return the content from the first source that has the file, or refuse."""
    try:
        for find in file.sources:
            if content := find(work, file):
                return content
    except Refuse as no:
        raise StepRefused("no_source", no.reason, no.consent) from None
    raise no_source(file.path)


def _content(work: Work, file: LostFile, coming: Collection[str]) -> Content:
    """Return the content of the file. Refuse if this node lacks what that content names, or if its data is newer."""
    content = _first(work, file)
    if isinstance(content, Text):
        if file.reader == "static_pod":
            need_fitting_version(work, file.path, content.text, content.origin, file.oldest)
        if content.peer:
            need_named(work, file.path, content.text, content.peer, coming)
    elif content.host != BACKUP and not content.is_program:
        need_named(work, file.path, read(work, content.path, content.host, file.is_secret), content.host, coming)
    return content


def put(work: Work, step: Step, file: LostFile, content: Content) -> StepResult:
    """Write one file on the step's host. Raise StepRefused if its guard refuses."""
    args = {**file.sh, "path": file.path, "guard": file.guard, "reader": file.reader}
    args["keeps_kubelet"] = step.args.get("keeps_kubelet")
    if isinstance(content, Text):
        coded = base64.b64encode(content.text.encode(errors="surrogateescape")).decode()
        args |= {**content.sh, "content": coded, "origin": content.origin, "mode": content.mode, "owner": "root:root"}
        args["is_secret"] = file.is_secret
    else:
        staged = f"{file.path}.kuberevive"
        transfer(work, content, staged, secret=file.is_secret and not content.is_program)
        args |= {"staged": staged, "sha256": content.sha256, "origin": content.host}
        args |= {"mode": content.mode, "owner": content.owner}
    return work.outcome(work.pipe("file_put.sh", args), step.title)
