"""Take back bad edits: read each file with its secrets, change it in memory, and send it back."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from ..._diagnose.edits.named import named_in
from ..._inspect.etcd.etcd import wal_of
from ..._inspect.etcd.etcd_gateway import coded
from ...model import Step
from ..step_report import Part
from ..transfer.named import missing_on
from ..transfer.node_files import read_bytes
from ..trial import has_helped
from ..work import StepRefused, Work
from .config_revert_plan import ComponentRevert, RevertArgs, RevertWay
from .line_changes import NotApplicable, applied

__all__ = ["apply", "change_files"]

_SCRIPTS = "api.sh kubelet_lib.sh runtime_lib.sh config_revert.sh"
# Path -> text, or None if there is no such file.
_Texts = Mapping[str, str | None]


def apply(work: Work, step: Step[RevertArgs]) -> Iterator[Part]:
    """Take back the edits of one component after the other."""
    for each in step.args["components"]:
        yield change_files(work, step.title, each, partial(_findings_left, work, each["suspected"]))


def _findings_left(work: Work, suspected: Mapping[str, str]) -> str:
    """Name the suspected findings if they stay. If the component worked before, its start proves nothing."""
    return "" if not suspected or has_helped(work, suspected) else " and ".join(suspected)


def change_files(work: Work, title: str, of: ComponentRevert, problem_left: Callable[[], str]) -> Part:
    """Apply the first way after which problem_left returns "". Take the other ways back."""
    texts = {path: _as_inspected(work, path, checksum) for path, checksum in of["sums"].items()}
    ways, lines = _possible(work, of["ways"], texts), list[str]()
    while True:
        answer = work.pipe(_SCRIPTS, _args(of, texts, ways))
        part = replace(work.outcome(answer, title), lines=(*lines, *answer.lines))
        if "way" not in answer.values:
            return part
        (way, new), *ways = ways[int(answer.values["way"]) - 1 :]
        part = replace(part, diff=tuple(way["diff"]))
        if not (problem := problem_left()):
            return part
        why = f"that did not help against {problem}"
        back = work.pipe(_SCRIPTS, _args(of, new, [({**way, "title": "take the change back", "port": ""}, texts)]))
        if "way" not in back.values:
            return replace(part, failed=f"{title}: {why}, and could not be taken back: {back.why}")
        lines.append(f"{way['title']}: taken back")
        if not ways:
            return Part(False, tuple(lines), part.backup, f"{title}: {why}, so the files are as they were")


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


def _as_inspected(work: Work, path: str, checksum: str) -> str:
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
