"""Puts a file that was lost on all nodes back as a trial change.

The test is the start of the file's component. A kubelet only starts in a later step, when all its files are back. So
the trial stays open, and trial_end.py ends it after that start.
"""

from __future__ import annotations

from ..._diagnose.edits.components import RUNTIME
from ...model import Step
from ..primitives.put_file.put_back import Content, LostFile, put
from ..step_report import StepResult
from ..trial import Marks
from ..trial_goal import Goal, RemadeFile
from ..work import StepRefused, Work

__all__ = ["put_on_trial", "take_trials"]

# A component -> the kind of step that starts it with its new files.
_STARTED_BY = {RUNTIME: "runtime_config", "kubelet": "kubelet_start"}


def put_on_trial(work: Work, step: Step, file: LostFile, content: Content) -> StepResult:
    """Open a trial for a file of the kubelet or the runtime, and write the file."""
    if not file.reader and "/kubelet.service" not in file.path:  # another unit, which comes from a peer
        return put(work, step, file, content)
    component = RUNTIME if file.reader == "runtime" else "kubelet"
    remade = RemadeFile(work.host, component, file.path, bool(step.args.get("ends_provisional")))
    marks = Marks.of(work, step, Goal(file=remade))
    if (opened := marks.open("")).failed:
        return opened
    try:
        part = put(work, step, file, content)
    except StepRefused:
        marks.close("back")
        raise
    if part.changed:
        note = _note(work, _STARTED_BY[component])
        work.store.put_note(note, (marks.name, *(work.store.note(note) or ())))
    else:
        marks.close("back")
    return part


def take_trials(work: Work, kind: str) -> tuple[str, ...]:
    """Return the names of the host's trials that have waited for a step of this kind, the newest first; only once."""
    if kind not in _STARTED_BY.values():
        return ()
    names = tuple(work.store.note(_note(work, kind)) or ())
    if names:
        work.store.put_note(_note(work, kind), ())
    return names


def _note(work: Work, kind: str) -> str:
    return f"trials-until-{kind}-{work.host}"
