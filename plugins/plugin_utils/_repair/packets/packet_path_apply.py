"""Make the changes in the kernels, and take them back unless they help."""

from __future__ import annotations

import zlib
from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from ..._diagnose.network.failed import fails_no_more
from ...model import Step
from ..primitives.replace_pods.pod_replacement import Replacer
from ..step_report import StepResult
from ..trial import Act, on_trial
from ..trial_criteria import connections_work, health_tests_pass
from ..work import Work
from .packet_path_plan import KernelChange, PacketPathArgs

__all__ = ["apply", "rows"]

_SCRIPT = "packet_path.sh"
# Seconds: a pod may need 45 to forget the MAC address of a bridge, and a kubelet 40 to report.
_PATIENCE = 75


def apply(work: Work, step: Step[PacketPathArgs]) -> Iterator[StepResult]:
    """Change the kernels, replace the pods that own what is left, and prove the result."""
    args = step.args
    acts = [_in_kernel(work, step.title, *each) for each in rows(work.store.run_id, args["changes"])]
    for restart in args["restarts"]:
        replacer = Replacer(work, restart, restart["master"], restart["plugin_host"])
        acts.append(Act(partial(replacer.replace_all, restart["replaces"])))
    ends = args["connections"]
    criterion = connections_work(work, ends, fails_no_more) if ends else health_tests_pass(work, args["functions"])
    part = on_trial(work, step, acts, replace(criterion, seconds=_PATIENCE)).part
    yield part
    if part.changed and args["changes"] and not part.failed:
        yield StepResult(lines=tuple(args["notes"]), diff=tuple(args["diff"]), passing=tuple(args["passing"]))


def _in_kernel(work: Work, title: str, host: str, row: str, back: str) -> Act:
    """Return the act of one change. The script changes nothing if the step of another node has made that change."""

    def run(make: str, take_back: str) -> Iterator[StepResult]:
        part = work.outcome(work.pipe(_SCRIPT, {"make": make, "take_back": take_back}, at=host), title)
        yield part if host == work.host else replace(part, lines=tuple(f"{host}: {line}" for line in part.lines))

    command = row.partition(" ")[2].partition("\t")[0].replace("\x1f", " ")
    return Act(lambda: run(row, ""), lambda is_certain: run("", back), f"`{command}` on {host}", at=host)


def rows(run: str, changes: list[KernelChange]) -> Iterator[tuple[str, str, str]]:
    """Yield for each change its host, the script's line that makes it, and the line that takes it back."""
    seen = Counter[tuple[str, str]]()
    for each in changes:
        do, undo = "\x1f".join(each["do"]), "\x1f".join(each["undo"])
        seen[each["host"], undo] += 1  # a chain may have the same rule twice
        name = f"{run}-{zlib.crc32(undo.encode()):08x}-{seen[each['host'], undo]}"
        yield each["host"], f"{name} {do}\t{undo}", f"{name} {undo}"
