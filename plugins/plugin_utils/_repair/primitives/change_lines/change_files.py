"""Changes a component's files as a trial, one way after the other."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ...._diagnose.common.named import named_in
from ...._inspect.etcd.etcd import wal_of
from ...._inspect.etcd.etcd_gateway import coded
from ....model import Step
from ...step_report import StepResult
from ...trial import Act, on_trial
from ...work import Criterion, StepRefused, Work
from ..put_file.named import missing_on
from ..put_file.node_files import read_bytes
from .component_change import ComponentRevert, RevertWay
from .line_changes import NotApplicable, applied

__all__ = ["Lasting", "as_inspected", "change_files"]

_SCRIPTS = "change_files.sh"
# Path -> text, or None if there is no such file.
_Texts = Mapping[str, str | None]


@dataclass(frozen=True)
class Lasting:
    """The part of a change that is not on trial: it stays once the component has listened on its port with it."""

    # The files with only that part. They may have secrets.
    texts: _Texts = field(repr=False)
    # A clause that names the part, and says why it stays.
    why: str


def change_files(
    work: Work,
    step: Step,
    of: ComponentRevert,
    criterion: Criterion,
    then: Sequence[Act] = (),
    lasting: Lasting | None = None,
) -> StepResult:
    """Put one way after the other on trial, until one meets the criterion. `then` follows each change of the files."""
    texts = {path: as_inspected(work, path, checksum) for path, checksum in of["sums"].items()}
    files = _Files(work, step.title, of, texts, _possible(work, of["ways"], texts), lasting)
    lines: tuple[str, ...] = ()
    while True:
        act = Act(files.change, files.restore, f"the change of {' and '.join(texts)}")
        part, was_in_vain = on_trial(work, step, [act, *then], criterion)
        lines = (*lines, *part.lines)
        # The next way is no answer to a question about a second fault.
        if not was_in_vain or not files.ways or part.consent:
            return replace(part, changed=part.changed and not was_in_vain, lines=lines)


@dataclass
class _Files:
    """The files of one component."""

    work: Work
    title: str
    of: ComponentRevert
    # As they were inspected.
    texts: dict[str, str]
    # The ways that are left to try.
    ways: list[tuple[RevertWay, dict[str, str | None]]]
    lasting: Lasting | None
    # The way that the files have now.
    chosen: tuple[RevertWay, _Texts] = field(init=False)

    def change(self) -> Iterator[StepResult]:
        """Apply the first of the ways with which the component stays up. Without one, the script restores the files."""
        args = _args(self.of, self.texts, self.ways)
        if self.lasting is not None:
            args["lasting"] = self.lasting.why
            args["least"] = [_encoded(self.lasting.texts[path]) for path in self.texts]
        answer = self.work.pipe(_SCRIPTS, args)
        part = self.work.outcome(answer, self.title)
        if self.lasting is not None and "least" in answer.values:
            self.chosen = (self.ways[0][0], self.lasting.texts)
            yield replace(part, changed=True)
            return
        if "way" not in answer.values:
            yield replace(part, changed=False)
            return
        self.chosen, *self.ways = self.ways[int(answer.values["way"]) - 1 :]
        yield replace(part, changed=True, diff=tuple(self.chosen[0]["diff"]))

    def restore(self, is_certain: bool) -> Iterator[StepResult]:
        """Give the files their earlier texts, with what must last. If the component does not stay up, all stays."""
        way, now = self.chosen if is_certain else (self.ways[0][0], self._present())
        if now == self.texts:
            return
        earlier: _Texts = self.texts if self.lasting is None else self.lasting.texts
        if now != earlier:
            back: RevertWay = {**way, "title": "take the change back", "port": ""}
            answer = self.work.pipe(_SCRIPTS, _args(self.of, now, [(back, earlier)]))
            if "way" not in answer.values:
                yield StepResult(failed=answer.why.removesuffix(", so its files are as they were"))
                return
        if self.lasting is None:
            yield StepResult(changed=True, lines=(f"{way['title']}: taken back",))
        else:
            yield StepResult(changed=True, failed=f"only this is left: {self.lasting.why}")

    def _present(self) -> _Texts:
        """Read which of the known texts each file has now. Refuse if somebody else has written one."""
        found = {}
        versions: list[_Texts] = [self.texts, *(new for __, new in self.ways)]
        if self.lasting is not None:
            versions.append(self.lasting.texts)
        for path in self.texts:
            data = read_bytes(self.work, path, "", secret=True)
            known = [texts[path] for texts in versions if _bytes(texts[path] or "") == data]
            if not known:
                raise StepRefused("changed", f"{path} was changed by somebody else, or could not be read")
            found[path] = known[0]
        return found


def _args(of: ComponentRevert, texts: _Texts, ways: Sequence[tuple[RevertWay, _Texts]]) -> dict[str, Any]:
    """Return the arguments with which the script tries these ways on files that have these texts now."""
    sums = ["" if text is None else hashlib.sha256(_bytes(text)).hexdigest() for text in texts.values()]
    args = {**of["node"], "paths": list(texts), "sums": sums, "ways": len(ways)}
    for number, (way, new) in enumerate(ways, 1):
        args[f"title_{number}"], args[f"port_{number}"] = way["title"], way["port"]
        args[f"contents_{number}"] = [_encoded(text) for text in new.values()]
        args[f"wal_{number}"] = _wal(of, new)
    return args


def _bytes(text: str) -> bytes:
    return text.encode(errors="surrogateescape")


def as_inspected(work: Work, path: str, checksum: str) -> str:
    """Fetch the file's text, encrypted in transit; refuse if the file has changed. Non-UTF-8 bytes are preserved."""
    data = read_bytes(work, path, "", secret=True)
    if hashlib.sha256(data).hexdigest() != checksum:
        why = "was changed after it was inspected: run again" if data else "could not be read: it needs openssl"
        raise StepRefused("changed", f"{path} {why}")
    return data.decode(errors="surrogateescape")


def _possible(
    work: Work, ways: list[RevertWay], texts: dict[str, str]
) -> list[tuple[RevertWay, dict[str, str | None]]]:
    """Return each applicable way with the new texts of all files (None removes a file). Refuse if no way applies."""
    found, code, why = [], "secret", ""
    for way in ways:
        try:
            new = {path: applied(texts[path], hunks) for path, hunks in way["hunks"].items()}
        except NotApplicable as error:
            why = why or str(error)
            continue
        # A way may take its lines from another node.
        added = {name for path, text in new.items() for name in named_in(text) if name not in texts[path]}
        if missing := missing_on(work, sorted(added)):
            code, why = "named_missing", f"the correction names {', '.join(missing)}, which this node does not have"
        else:
            found.append((way, {**texts, **new, **dict.fromkeys(way["removes"])}))
    if not found:
        raise StepRefused(code, f"{' and '.join(texts)}: {why}: change it manually")
    return found


def _encoded(text: str | None) -> str:
    """Encode a file's content for the script: "=" and base64, or "none" for no file."""
    return "none" if text is None else f"={coded(_bytes(text))}"


def _wal(of: ComponentRevert, texts: Mapping[str, str | None]) -> str:
    """Return the directory in which etcd would have its write-ahead log with these files."""
    manifest = texts.get(of["etcd_manifest"])
    return wal_of(manifest) if manifest else of["etcd_wal"]
