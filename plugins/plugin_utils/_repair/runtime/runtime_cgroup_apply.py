"""Give containerd and the kubelet the same cgroup driver, and have the pods started again."""

from __future__ import annotations

from collections.abc import Iterator

from ..._transport.waiting import wait
from ...model import Step
from ..guards.etcd_quorum import await_member, keeps_quorum
from ..guards.quorum_args import Quorum
from ..primitives.change_lines.change_files import change_files
from ..step_report import StepResult
from ..trial_criteria import findings_gone
from ..work import StepRefused, Work
from .runtime_cgroup_plan import CgroupArgs

__all__ = ["apply"]

_OTHERS = 90  # seconds for which other members, whose nodes may have the same fault, get to come back


def apply(work: Work, step: Step[CgroupArgs]) -> Iterator[StepResult]:
    """Change the files, which only have to let their programs start: the finding stays until the pods are new."""
    quorum = step.args.get("quorum")
    had_quorum = quorum is not None and _is_spared(work, quorum)
    for edit in step.args["edits"]:
        part = change_files(work, step, edit, findings_gone(work, {}))
        yield part
        if part.failed:
            return
    restarted = [edit["node"]["component"] for edit in step.args["edits"]]
    args = {**step.args, "edits": "", "quorum": "", "restarted": " ".join(restarted)}
    part = work.outcome(work.pipe("runtime_cgroup.sh", args), step.title)
    yield part
    if part.failed:
        return
    if quorum is not None and had_quorum:
        await_member(work, quorum)
    if "kube-apiserver" in step.args["plane"] and (had_quorum or step.args["awaits_api"]):
        yield work.outcome(work.pipe("runtime_cgroup_api.sh", args), step.title)


def _is_spared(work: Work, quorum: Quorum) -> bool:
    """Wait until etcd can spare the node's member, or refuse. Return whether etcd has a quorum."""
    answers: list[bool] = []

    def obstacle() -> str:
        try:
            answers.append(keeps_quorum(work, quorum))
        except StepRefused:
            return "the other members of etcd have no quorum"
        return ""

    return keeps_quorum(work, quorum) if wait(_OTHERS, obstacle) else answers[-1]
