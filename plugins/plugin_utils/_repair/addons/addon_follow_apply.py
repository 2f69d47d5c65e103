"""Lets ConfigMaps, tokens and pods follow a new CA or address of the control plane."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

from ..._diagnose.pods.pod_choice import Scope, choose
from ...model import Step
from ..clients.etcd_client import did
from ..primitives.replace_pods.pod_replacement import Replacer
from ..step_report import StepResult
from ..work import Work
from .addon_follow_plan import FollowArgs

__all__ = ["apply"]

_FOLLOW = "addon_follow.sh"
_SEARCH = "address_search.sh"


def apply(work: Work, step: Step[FollowArgs]) -> Iterator[StepResult]:
    """Update ConfigMaps and tokens for the new CA or address, then replace the outdated pods.

    A mark for the pods replaces the marks of the change, and stays while any pod is postponed.
    """
    args = step.args
    scope, marks = Scope(**step.args["replaces"]), step.args["marks"]
    if not scope.before:
        answer = work.pipe(_FOLLOW, {**args, "pods_mark": f"pods-{scope.what}"})
        yield work.outcome(answer, step.title)
        if args["old"]:
            yield work.outcome(work.pipe(_SEARCH, args), step.title)
        if args["new_ca"]:
            yield did(
                False, "other copies of admin.conf may have the earlier CA: fetch-kubeconfig.yml gets a current one"
            )
        for host, files in step.args["root_copies"].items():
            yield work.outcome(work.pipe("admin_copy.sh", files, at=host), step.title)
        yield from _unmark(work, step, marks)
        mark = answer.values["mark"]
        scope, marks = replace(scope, before=int(mark.rpartition("-")[2])), {step.host: [mark]}
    replacer = Replacer(work, args)
    choice = choose(replacer.pods(), scope)
    yield from replacer.replace(choice)
    if not choice.postponed:
        yield from _unmark(work, step, marks)


def _unmark(work: Work, step: Step[FollowArgs], marks: Mapping[str, list[str]]) -> Iterator[StepResult]:
    """Remove the marks of unfinished work from each host."""
    for host, paths in marks.items():
        yield work.outcome(work.pipe("mark.sh", {"finished": paths}, at=host), step.title)
