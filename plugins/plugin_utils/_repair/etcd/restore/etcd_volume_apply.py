"""Stops an etcd that runs outside its volume, and corrects its manifest while that is held."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ....model import Step
from ...step_report import Part
from ...transfer.node_files import read, written
from ...work import StepRefused, Work
from ..etcd_args import MEMBER_SCRIPTS
from ..etcd_client import snapshot
from .etcd_volume_plan import VolumeArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[VolumeArgs]) -> Iterator[Part]:
    """Save a snapshot, hold etcd, and correct --data-dir in the held manifest.

    If the run is killed before the manifest is written, the next one releases etcd and finds the same fault.
    """
    args = step.args
    flag = re.compile(rf"(--data-dir[= ][\"']?){re.escape(args['old'])}(?![\w./-])")
    text, count = flag.subn(lambda found: found[1] + args["new"], read(work, args["manifest"], "", secret=True))
    if count != 1:
        raise StepRefused(
            "manifest", f"{args['manifest']} does not have --data-dir={args['old']} exactly once: correct it manually"
        )
    yield snapshot(work, args)
    # The hold finds the process by its old --data-dir.
    yield work.outcome(work.pipe(MEMBER_SCRIPTS, {**args, "data_dir": args["old"]}), step.title)
    held = f"{args['held_dir']}/{args['manifest'].rpartition('/')[2]}"
    yield written(work, text, held, f"its own text, with --data-dir={args['new']}", step.title, "600")
