"""Stops an etcd that runs outside its volume, and corrects its manifest, if that is the cause."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ....model import Step
from ...clients.etcd_args import MEMBER_SCRIPTS
from ...clients.etcd_client import snapshot
from ...primitives.put_file.node_files import read
from ...primitives.put_file.put_back import LostFile, Text, put
from ...step_report import StepResult
from ...work import StepRefused, Work
from .etcd_volume_plan import VolumeArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[VolumeArgs]) -> Iterator[StepResult]:
    """Hold etcd. If its data ends with its container, save a snapshot first, and correct the held manifest.

    If the run is killed before the manifest is written, the next one releases etcd and finds the same fault.
    """
    args = step.args
    if stays := args["stays"]:
        yield _hold(work, step)
        yield StepResult(lines=(stays,))
        return
    flag = re.compile(rf"(--data-dir[= ][\"']?){re.escape(args['old'])}(?![\w./-])")
    text, count = flag.subn(lambda found: found[1] + args["new"], read(work, args["manifest"], "", secret=True))
    if count != 1:
        raise StepRefused(
            "manifest", f"{args['manifest']} does not have --data-dir={args['old']} exactly once: correct it manually"
        )
    yield snapshot(work, args)
    yield _hold(work, step)
    held = f"{args['held_dir']}/{args['manifest'].rpartition('/')[2]}"
    yield put(work, step, LostFile(held), Text(text, f"its own text, with --data-dir={args['new']}", "600"))


def _hold(work: Work, step: Step[VolumeArgs]) -> StepResult:
    """Stop etcd. The script finds the process by the --data-dir that it was started with."""
    return work.outcome(work.pipe(MEMBER_SCRIPTS, {**step.args, "data_dir": step.args["old"]}), step.title)
