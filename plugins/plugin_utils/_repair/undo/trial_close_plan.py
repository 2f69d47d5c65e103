"""Repair trial_close: end the trials that an interrupted run has left on a node."""

from __future__ import annotations

from typing import TypedDict

from ..._diagnose.common.unfinished import open_trials
from ...model import Cluster, Finding, Node
from ..consents import TAKE_BACK
from ..registry import Planned, StepKind, Undoing

__all__ = ["CloseArgs"]


class CloseArgs(TypedDict):
    # Each as run and name, the newest first.
    trials: list[list[str]]
    may_take_back: bool


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[CloseArgs]:
    trials = [[each.run, each.name] for each in open_trials(node, cluster)]
    title = f"test the change that run {trials[0][0]} has left on {node.name}, and take it back unless it has helped"
    return Planned(title, {"trials": trials, "may_take_back": TAKE_BACK in cluster.allow})


StepKind[CloseArgs](
    "trial_close",
    "controllers",
    99,
    _plan,
    answers=("host.trial_open",),
    apply="trial_close_apply.py",
    free="ends a trial change that had consent; after a reboot or an hour, taking it back needs a new one",
    limit=1200,
    alone=True,
    is_partial=True,
    undo=Undoing("never", "run the repair again, which makes its change and tests it"),
    doc="""Test the trial change of an interrupted run, and take it back unless it has helped.

The change stays if what failed before it works now. Otherwise it is undone from the journal of its run, as
C(rollback.yml) would: not if somebody has changed the same file or object since, and not what a reboot has removed.

If the node has rebooted or an hour has passed, the failure may have another cause. To take the change back then needs
the consent C(host.trial_take_back).
""",
).register()
